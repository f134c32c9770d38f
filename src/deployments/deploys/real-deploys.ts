/** Stops real nodes gracefully, wherever they run. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { DeployFaults, Effect, StopOptions } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { ManagedNode } from '../linux/backend.ts';
import { concludeStops, type DeployParts, stoppable, stranded } from './stops.ts';

const SEND_TURNS = 8;

export interface RealDeployParts extends DeployParts {
  nodeOf(id: NodeId): ManagedNode;
}

export class RealDeployFaults implements DeployFaults {
  readonly #parts: RealDeployParts;

  constructor(parts: RealDeployParts) {
    this.#parts = parts;
  }

  async stop(nodes: readonly NodeId[], options: StopOptions): Promise<Effect> {
    const { nodeOf, supervisor } = this.#parts;
    const { signal, graceMs } = options;
    const startMs = performance.now();
    // The clients run in this process: what they have been asked to send reaches the node before the signal.
    for (let turn = 0; turn < SEND_TURNS; turn++) await nextTurn();
    const down = stranded(nodes, options, this.#parts);
    for (const id of down) supervisor!.onKill(id);
    const stops = await Promise.all(
      stoppable(nodes, options, this.#parts).map(async (id) => {
        const node = nodeOf(id);
        supervisor?.onKill(id);
        const stop = await node.stop!({ signal, graceMs });
        // A container between two restarts by its policy has no process to signal.
        if (stop === null && options.versionStep === -1) {
          await node.kill();
          if (node.view.state === 'down') down.push(id);
        }
        // It was left running, so the supervisor must watch it again.
        if (stop === null && node.view.state !== 'down') supervisor?.start([id]);
        if (stop === null) return [];
        return [[id, { ...stop, delayMs: performance.now() - startMs - stop.tookMs }] as const];
      }),
    );
    // A process that never opened its port may still be running.
    await Promise.all(down.map((id) => nodeOf(id).kill()));
    return concludeStops(new Map(stops.flat()), down, options, this.#parts);
  }
}
