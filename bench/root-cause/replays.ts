/**
 * The runs that blame asks for, kept with the time that each took. A known one is not made again, but its
 * time counts: a change of the weights is measured as if from the beginning, at a part of the cost.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import type { Reproduction } from '../../src/core/reproduction.ts';
import type { BlamePool } from '../../src/engine/explain/blame-pool.ts';
import type { Experiment, Observed, Probe } from '../../src/rca/blame/probe.ts';

interface Replay {
  readonly observed: Observed;
  readonly ms: number;
}

export class Replays {
  readonly #file: string;
  readonly #failing: Reproduction;
  readonly #lab: BlamePool;
  readonly #known: Map<string, Replay>;
  readonly #names = new WeakMap<object, string>();
  #hasNew = false;

  constructor(file: string, failing: Reproduction, lab: BlamePool) {
    this.#file = file;
    this.#failing = failing;
    this.#lab = lab;
    this.#known = existsSync(file) ? deserialize(readFileSync(file)) : new Map();
  }

  /** One that has so long on one core. */
  probe(budgetMs: number): Probe {
    let leftMs = budgetMs;
    return async (experiments, share) => {
      const endMs = leftMs * (1 - share);
      const answers: Observed[] = [];
      for (const experiment of experiments) {
        if (leftMs <= Math.max(0, endMs)) break;
        const { observed, ms } = await this.#replay(experiment);
        leftMs -= ms;
        if (leftMs > endMs) answers.push(observed);
      }
      return answers;
    };
  }

  save(): void {
    if (!this.#hasNew) return;
    writeFileSync(`${this.#file}.new`, serialize(this.#known));
    renameSync(`${this.#file}.new`, this.#file);
  }

  async #replay(experiment: Experiment): Promise<Replay> {
    const failing = this.#failing;
    const key = this.#nameOf(failing) + JSON.stringify({ ...experiment, run: this.#nameOf(experiment.run) });
    if (!this.#known.has(key)) {
      // As in the command, loading the program does not count.
      if (!this.#hasNew) await this.#lab.observe(failing, [{ run: failing }]);
      this.#hasNew = true;
      const startMs = performance.now();
      const [observed] = await this.#lab.observe(failing, [experiment]);
      this.#known.set(key, { observed: observed!, ms: performance.now() - startMs });
    }
    return this.#known.get(key)!;
  }

  #nameOf(run: object): string {
    const name = this.#names.get(run) ?? createHash('sha1').update(JSON.stringify(run)).digest('base64');
    this.#names.set(run, name);
    return name;
  }
}
