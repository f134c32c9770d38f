/**
 * Coverage guidance. In a cell without a fixed number of seeds, half of the runs mutate one parameter of a
 * scenario that reached a new state. The others are sampled afresh, so that no corner is neglected. A guided
 * seed is an ordinary scenario, and its command reproduces it.
 */
import { KeyedRandom, type Random } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type Cell, isError, type Unit, type UnitLine } from './unit.ts';

/** Size of the corpus of a cell; the latest scenarios reached the rarest states. */
const CORPUS_MAX = 20;

export class Guide {
  readonly #seen = new Map<string, Set<number>>();
  readonly #corpus = new Map<string, Scenario[]>();

  /** Adds the scenario to the corpus if it reached a state that is new for its target and workload. */
  learn(line: UnitLine): void {
    if (isError(line) || line.states === undefined) return;
    const { target, workload } = line.scenario;
    const name = `${target} ${workload}`;
    const seen = this.#seen.get(name) ?? new Set();
    const before = seen.size;
    for (const state of line.states) seen.add(state);
    this.#seen.set(name, seen);
    if (seen.size === before) return;
    this.#corpus.set(line.cell, [line.scenario, ...(this.#corpus.get(line.cell) ?? [])].slice(0, CORPUS_MAX));
  }

  /** The unit as it is, or one that mutates a scenario of the corpus. */
  guided(unit: Unit, { seeds }: Pick<Cell, 'seeds'>): Unit {
    const { cell, place, work } = unit;
    const corpus = this.#corpus.get(cell) ?? [];
    if (seeds !== null || place % 2 === 0 || corpus.length === 0 || !('input' in work)) return unit;
    const random = new KeyedRandom(work.firstSeed, 'guide').at(place);
    const input = { ...mutate(random.pick(corpus), random), ...work.input };
    return { cell, place, work: { ...work, input } };
  }
}

/** The sampled parameters of the scenario, with at most one changed. */
function mutate(scenario: Scenario, random: Random): ScenarioInput {
  const { target, workload, nemeses, nemesisTargets, nemesisIntervalS, nodes } = scenario;
  const { concurrency, rate, recoveryRate, timeLimitS, opTimeoutS, triggers } = scenario;
  const same = {
    target,
    workload,
    nemeses,
    nemesisTargets,
    nemesisIntervalS,
    nodes,
    concurrency,
    rate,
    timeLimitS,
    opTimeoutS,
    ...(recoveryRate !== undefined && { recoveryRate }),
    ...(triggers !== undefined && { triggers }),
  };
  const factor = random.pick([0.5, 2]);
  const changes: readonly Partial<ScenarioInput>[] = [
    {},
    { nemesisIntervalS: Math.max(0.1, nemesisIntervalS * factor) },
    { rate: Math.max(1, rate * factor) },
    { concurrency: Math.max(1, Math.round(concurrency * factor)) },
  ];
  return { ...same, ...random.pick(changes) };
}
