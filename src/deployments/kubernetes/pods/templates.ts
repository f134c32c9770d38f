/** The pod templates in a user's objects. */
import type { KubeObject, PodTemplate } from '../objects.ts';

interface WorkloadSpec {
  readonly template?: PodTemplate;
  readonly jobTemplate?: { readonly spec: { readonly template: PodTemplate } };
  readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[];
}

/** Undefined for an object that has no pods. */
export function templateOf(object: KubeObject): PodTemplate | undefined {
  if (object.kind === 'Pod') return object as unknown as PodTemplate;
  const { template, jobTemplate } = (object.spec ?? {}) as WorkloadSpec;
  return template ?? jobTemplate?.spec.template;
}

/** The object must have pods. */
export function withTemplate(object: KubeObject, template: PodTemplate): KubeObject {
  if (object.kind === 'Pod')
    return { ...object, metadata: { ...object.metadata, ...template.metadata }, spec: template.spec };
  const spec = object.spec as WorkloadSpec;
  const { jobTemplate: job } = spec;
  const changed = job ? { jobTemplate: { ...job, spec: { ...job.spec, template } } } : { template };
  return { ...object, spec: { ...spec, ...changed } };
}

/** A pod like those that the object's controller will create. */
export function samplePodOf(object: KubeObject): KubeObject {
  const { metadata, spec } = templateOf(object)!;
  const claims = ((object.spec as WorkloadSpec).volumeClaimTemplates ?? []).map((each) => each.metadata.name);
  const volumes = [
    ...((spec.volumes ?? []) as readonly { name: string }[]).filter(({ name }) => !claims.includes(name)),
    ...claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  ];
  const { labels = {}, annotations = {} } = metadata ?? {};
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: object.metadata.name, labels, annotations },
    spec: { ...spec, volumes },
  };
}
