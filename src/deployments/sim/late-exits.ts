/** Restarts a simulated node that exits soon after it has noticed a full disk. */
import type { NodeExit } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { SimWorld } from '../../sim/world.ts';
import { LateExits } from '../exits/late-exits.ts';
import { observed, perNode } from '../exits/observed-faults.ts';
import type { SimFaults } from './faults.ts';

export class SimLateExits {
  readonly #world: SimWorld;
  readonly #restart: (node: NodeId) => void;
  readonly #late: LateExits;
  /** The indices of the world's exits that a full disk accounts for. */
  readonly #excused = new Set<number>();
  /** How many of a disk's refusals were met by earlier incarnations. */
  readonly #earlierRefusals = new Map<NodeId, number>();

  constructor(world: SimWorld, restart: (node: NodeId) => void) {
    this.#world = world;
    this.#restart = restart;
    this.#late = new LateExits(() => world.nowNs);
  }

  /** Returns the faults that nemeses must use. */
  watch(faults: SimFaults): SimFaults {
    const late = this.#late;
    this.#world.observers.push({
      afterTurn: () => {},
      onHappening: ({ id }, { kind }) => kind === 'started' && this.#onStart(id),
      afterExit: ({ id }) => this.#afterExit(id, faults),
    });
    const fill = perNode((node) => late.onFill(node));
    const free = perNode((node) => {
      if (this.#refusalsOf(node) > (this.#earlierRefusals.get(node) ?? 0)) late.onRefusal(node);
      this.#earlierRefusals.delete(node);
      late.onFree(node, !faults.process.isDown(node));
    });
    const pause = perNode((node) => late.onPause(node));
    const resume = perNode((node) => late.onResume(node));
    return {
      ...faults,
      disk: observed(faults.disk, { fill, free }),
      process: observed(faults.process, { pause, resume }),
    };
  }

  mayExit(node: NodeId): boolean {
    return this.#late.causeOf(node) === 'proven';
  }

  /** `exits` are in the order of the world's. */
  attributed(exits: readonly NodeExit[]): readonly NodeExit[] {
    return exits.map((exit, i) =>
      this.#excused.has(i) && !exit.isRestarted ? { ...exit, afterFullDisk: 'proven' } : exit,
    );
  }

  #onStart(node: NodeId): void {
    this.#late.onEnd(node);
    this.#earlierRefusals.set(node, this.#refusalsOf(node));
  }

  #afterExit(node: NodeId, { process }: SimFaults): void {
    if (!this.mayExit(node)) return;
    this.#excused.add(this.#world.exits.length - 1);
    // A node that a kill was about to end stays down until that is healed.
    if (!process.isDying(node)) this.#restart(node);
  }

  #refusalsOf(node: NodeId): number {
    const { refusedWrites, fullReports } = this.#world.machine(node).storage!;
    return refusedWrites + fullReports;
  }
}
