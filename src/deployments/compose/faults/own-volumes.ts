/** Finds the volumes that disk faults may hit: those of the run that only one node mounts. */
import { posix } from 'node:path';
import type { ContainerInspectInfo } from 'dockerode';
import type { NodeId } from '../../../core/node.ts';
import { type ComposeService, type Replica, unescaped } from '../model.ts';

export interface CreatedService {
  readonly replica: Replica;
  /** As the run has created it. */
  readonly service: ComposeService;
  readonly info: ContainerInspectInfo;
}

/**
 * By node, the engine's names of its volumes. `named` are the plain volumes that the run has created, so a
 * volume that the user shares on purpose is never among them. A job may mount them too.
 */
export function ownVolumes(all: readonly CreatedService[], named: readonly string[]): Map<NodeId, string[]> {
  const nodes = all.filter(({ replica }) => !replica.isJob);
  const userCount = (name: string): number =>
    nodes.filter(({ info }) => info.Mounts.some(({ Name }) => Name === name)).length;
  return new Map(
    nodes.map(({ replica, service, info }) => {
      const names = info.Mounts.flatMap(({ Name: name, Destination: target, RW: isWritable }) => {
        if (name === undefined || !isWritable || userCount(name) > 1) return [];
        return named.includes(name) || isAnonymous(service, target) ? name : [];
      });
      return [replica.id, [...new Set(names)]];
    }),
  );
}

/** A volume that nothing names was made for this container, as for a `VOLUME` of its image. */
function isAnonymous({ volumes = [], volumes_from: lenders = [] }: ComposeService, target: string): boolean {
  return lenders.length === 0 && !volumes.some((mount) => mount.source && isAt(mount.target, target));
}

/** Whether a target in the model is this path in the container. */
export function isAt(target: unknown, path: string): boolean {
  return posix.resolve('/', unescaped(String(target))) === posix.resolve('/', path);
}
