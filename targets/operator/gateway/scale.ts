/** The scale subresource, which `kubectl scale` uses. */
import type { KubeObject } from '../api/objects.ts';
import type { ScalePaths } from '../api/resources.ts';
import { applyMergePatch } from './patches.ts';
import { fieldOf, stepsOf } from './selectors.ts';

export function scaleOf(object: KubeObject, paths: ScalePaths): KubeObject {
  return {
    apiVersion: 'autoscaling/v1',
    kind: 'Scale',
    metadata: object.metadata,
    spec: { replicas: fieldOf(object, paths.specReplicasPath) },
    status: { replicas: fieldOf(object, paths.statusReplicasPath) ?? 0 },
  };
}

export function withScale(object: KubeObject, scale: unknown, paths: ScalePaths): unknown {
  const replicas = fieldOf(scale, 'spec.replicas') ?? 0;
  return applyMergePatch(
    object,
    stepsOf(paths.specReplicasPath).reduceRight<unknown>((inner, name) => ({ [name]: inner }), replicas),
  );
}
