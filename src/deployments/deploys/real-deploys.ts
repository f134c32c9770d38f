/** Stops real nodes gracefully, wherever they run. */
import { setImmediate as nextTurn } from 'node:timers/promises';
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
    const startMs = performance.now();
    // The clients run in this process: what they have been asked to send reaches the node before the signal.
    for (let turn = 0; turn < SEND_TURNS; turn++) await nextTurn();
    const stops = await Promise.all(
      stoppable(nodes, options, this.#parts).map(async (id) => {
        const node = nodeOf(id);
        supervisor?.onKill(id);
        const stop = await node.stop!({ signal, graceMs });
        // It was left running, so the supervisor must watch it again.
        if (stop === null && node.view.state !== 'down') supervisor?.start([id]);
        if (stop === null) return [];
        return [[id, { ...stop, delayMs: performance.now() - startMs - stop.tookMs }] as const];
      }),
    );
    return concludeStops(new Map(stops.flat()), options, versions);
  }
}
