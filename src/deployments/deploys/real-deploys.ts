/** Stops real nodes gracefully, wherever they run. */
import type { DeployFaults, Effect, StopOptions } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { ManagedNode } from '../linux/backend.ts';
import { concludeStops, type DeployParts, stoppable, stranded } from './stops.ts';

export interface RealDeployParts extends DeployParts {
  nodeOf(id: NodeId): ManagedNode;
  /** Resolves to whether the clients are known to have sent the requests that they were given. */
  untilSent(): Promise<boolean>;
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
    const isSent = await this.#parts.untilSent();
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
    const effect = concludeStops(new Map(stops.flat()), down, options, this.#parts);
    return isSent ? effect : { ...effect, evidence: { ...effect.evidence, clientsBusy: true } };
  }
}
