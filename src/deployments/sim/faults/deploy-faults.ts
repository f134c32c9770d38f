/** Stops simulated nodes gracefully. */
import type { DeployFaults, Effect, StopOptions } from '../../../core/cluster.ts';
import type { ClusterView } from '../../../core/context.ts';
import type { Eventual } from '../../../core/eventual.ts';
import type { NodeId } from '../../../core/node.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { concludeStops, DEFAULT_STOP, type NodeStop, stoppable, stranded } from '../../deploys/stops.ts';
import { NodeVersions } from '../../deploys/versions.ts';
import type { SimSystem } from '../system.ts';

export class SimDeployFaults implements DeployFaults {
  readonly #world: SimWorld;
  readonly #system: SimSystem;
  readonly #view: ClusterView;

  constructor(world: SimWorld, system: SimSystem, view: ClusterView) {
    this.#world = world;
    this.#system = system;
    this.#view = view;
  }

  stop(nodes: readonly NodeId[], options: StopOptions): Eventual<Effect> {
    const { versions = new NodeVersions([], []), supervisor } = this.#system;
    const parts = { view: this.#view, versions, supervisor };
    const up = stoppable(nodes, options, parts);
    const down = stranded(nodes, options, parts);
    for (const node of down) supervisor!.onKill(node);
    return (done) => {
      const stops = new Map<NodeId, NodeStop>();
      const finishIfDone = (): void => {
        if (stops.size === up.length) done(concludeStops(stops, down, options, parts));
      };
      finishIfDone();
      for (const node of up)
        this.#stop(node, options, (stop) => {
          stops.set(node, stop);
          finishIfDone();
        });
    };
  }

  #stop(node: NodeId, options: StopOptions, done: (stop: NodeStop) => void): void {
    const own = this.#system.serverOf?.(node)?.stopDefaults;
    const request = {
      signal: options.signal ?? own?.signal ?? DEFAULT_STOP.signal,
      graceMs: options.graceMs ?? own?.graceMs ?? DEFAULT_STOP.graceMs,
    };
    if (this.#system.stop !== undefined) {
      this.#system.stop(node, request, done);
      return;
    }
    // A program on `Env` has no signal handlers.
    this.#world.kill(this.#world.machine(node), { how: 'stopped', status: request.signal });
    done({ signal: request.signal, status: request.signal, tookMs: 0, isOverdue: false });
  }
}
