/** Admission control: applies defaults, validates the object, and binds a pod to its node. */
import { messageOf } from '../../../src/index.ts';
import { KIND } from '../databases.ts';
import { isMemberName, memberOf, type Pod } from '../members.ts';
import { nodeOf } from '../pod-network.ts';
import { type KubeObject, NAMESPACE } from './objects.ts';
import { BUILT_IN, type Definition, resourceOf } from './resources.ts';
import { validationError, withDefaults } from './schemas.ts';

const NAME = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;

export interface AdmissionContext {
  readonly definitions: readonly KubeObject[];
  readonly nodes: readonly string[];
}

/** Returns the object to store, or a validation error message. */
export function admitted(given: KubeObject, { definitions, nodes }: AdmissionContext): KubeObject | string {
  const { kind, metadata } = given;
  if (!NAME.test(metadata.name))
    return `metadata.name: must be lower-case letters, digits, "-" and ".", not ${JSON.stringify(metadata.name)}`;
  const matches = (resource: { kind: string }) => resource.kind === kind;
  const resource = BUILT_IN.find(matches) ?? definitions.map(resourceOf).find(matches);
  if (resource === undefined) return `kind: ${kind} is not defined`;
  try {
    const object = withDefaults(given, resource.schema) as KubeObject;
    const problem = validationError(object, resource.schema);
    if (problem !== null) return problem;
    if (kind === KIND.definition) return definitionError(object, definitions) ?? established(object);
    return kind === KIND.pod ? scheduled(object as Pod, nodes) : object;
  } catch (error) {
    // Schemas are user input, and a bad one must not crash every API server at once.
    return `the schema of ${kind} is invalid; fix its definition: ${messageOf(error)}`;
  }
}

function definitionError(object: KubeObject, definitions: readonly KubeObject[]): string | null {
  const { group, names, versions } = object.spec as Definition['spec'];
  const { name } = object.metadata;
  if (name !== `${names.plural}.${group}`) return `metadata.name: must be ${names.plural}.${group}`;
  if (versions.length !== 1) return 'spec.versions: this server supports exactly one';
  const others = definitions.filter(({ metadata }) => metadata.name !== name).map(resourceOf);
  const isTaken = [...BUILT_IN, ...others].some(({ kind }) => kind === names.kind);
  return isTaken
    ? `spec.names.kind: ${names.kind} is already in use; this server requires unique kinds across groups`
    : null;
}

function established(definition: KubeObject): KubeObject {
  return { ...definition, status: { conditions: [{ type: 'Established', status: 'True' }] } };
}

/** The bundled kubelet runs only database members, so other pods stay unscheduled. */
function scheduled(pod: Pod, nodes: readonly string[]): Pod {
  const { name } = memberOf(pod);
  const { nodeName: _, ...spec } = pod.spec ?? {};
  const canRun = isMemberName(name) && pod.metadata.namespace === NAMESPACE;
  return { ...pod, spec: canRun ? { ...spec, nodeName: nodeOf(name, nodes) } : spec };
}
