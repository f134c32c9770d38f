/** The simulated `Env` passes the suite in `env.ts`. */
import type { Link } from '../../src/core/cluster.ts';
import type { NodeId } from '../../src/core/node.ts';
import { valueCodec } from '../../src/env/wire/value-codec.ts';
import { SimEnv } from '../../src/runtimes/env/sim-env.ts';
import type { Link as SimLink } from '../../src/sim/network.ts';
import { SimWorld } from '../../src/sim/world.ts';
import { type ConformanceWorld, conformance, type TestFactory } from './env.ts';

const TIMEOUT_NS = 20e9;

class World implements ConformanceWorld {
  readonly #world: SimWorld;
  readonly #programs = new Map<NodeId, TestFactory>();
  readonly #cut = new Set<SimLink>();
  onLog: ConformanceWorld['onLog'] = () => {};

  constructor(nodes: readonly NodeId[], seed: number) {
    this.#world = new SimWorld({ nodes, seed, onLog: (_node, _timeNs, event) => this.onLog(event) });
  }

  spawn(node: NodeId, program: TestFactory): void {
    this.#programs.set(node, program);
    this.restart(node);
  }

  restart(node: NodeId): void {
    const process = this.#world.spawn(this.#world.machine(node));
    const env = new SimEnv<unknown>(this.#world, process, valueCodec());
    this.#world.begin(process, () => {
      const program = this.#programs.get(node)!(env);
      process.handler = program;
      program.onStart();
    });
  }

  kill(node: NodeId): void {
    this.#world.crash(this.#world.machine(node));
  }

  cut(links: readonly Link[]): void {
    for (const { from, to } of links) {
      const link = this.#world.link(this.#world.machine(from), this.#world.machine(to));
      link.sever(this.#world.nowNs);
      this.#cut.add(link);
    }
  }

  mend(): void {
    for (const link of this.#cut) this.#world.heal(link);
    this.#cut.clear();
  }

  async runUntil(holds: () => boolean): Promise<void> {
    const untilNs = this.#world.nowNs + TIMEOUT_NS;
    while (!holds()) {
      if (this.#world.nowNs > untilNs || !this.#world.step()) throw new Error('it never came to hold');
    }
  }

  async runFor(ms: number): Promise<void> {
    let over = false;
    this.#world.wakeAt(this.#world.nowNs + ms * 1e6, () => {
      over = true;
    });
    while (!over) this.#world.step();
  }

  close(): void {}
}

// Several seeds, to cover fast, slow and jittery simulations.
for (const seed of [1, 2, 3, 4]) conformance(`simulated, seed ${seed}`, (nodes) => new World(nodes, seed));
