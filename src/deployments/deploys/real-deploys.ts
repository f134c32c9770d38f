/** Stops real nodes gracefully, wherever they run. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { DeployFaults, Effect, StopOptions } from '../../core/cluster.ts';
import type { ClusterView } from '../../core/context.ts';
import type { NodeId } from '../../core/node.ts';
import type { ManagedNode } from '../linux/backend.ts';
import type { Supervisor } from '../server/supervisor.ts';
import { concludeStops, stoppable } from './stops.ts';
import type { NodeVersions } from './versions.ts';

const SEND_TURNS = 8;

export interface RealDeployParts {
  readonly view: ClusterView;
  readonly versions: NodeVersions;
  readonly supervisor: Supervisor | undefined;
  nodeOf(id: NodeId): ManagedNode;
}

export class RealDeployFaults implements DeployFaults {
  readonly #parts: RealDeployParts;

  constructor(parts: RealDeployParts) {
    this.#parts = parts;
  }

  async stop(nodes: readonly NodeId[], options: StopOptions): Promise<Effect> {
    const { nodeOf, supervisor, versions } = this.#parts;
    const { signal, graceMs } = options;
    // The clients run in this process: what they have been asked to send reaches the node before the signal.
    for (let turn = 0; turn < SEND_TURNS; turn++) await sleep(1);
    const stops = await Promise.all(
      stoppable(nodes, options, this.#parts).map(async (id) => {
        const node = nodeOf(id);
        supervisor?.onKill(id);
        const stop = await node.stop!({ signal, graceMs });
        // It was left running, so the supervisor must watch it again.
        if (stop === null && node.view.state !== 'down') supervisor?.start([id]);
        return stop === null ? [] : [[id, stop] as const];
      }),
    );
    return concludeStops(new Map(stops.flat()), options, versions);
  }
}
