/**
 * A correct system as its clients see it under faults, with at most one defect. Until the time limit, every
 * operation in an outage is indeterminate, and so are some of the others. Equal shares of the indeterminate
 * operations take effect at once, late, and never.
 */
import type { Ending } from '../../../src/core/generators/play.ts';
import type { Scenario } from '../../../src/core/scenario.ts';
import { NS_PER_S } from '../../../src/core/time.ts';
import { type Completion, type Invocation, KeyedRandom, type Random } from '../../../src/index.ts';
import type { Request, System } from './system.ts';

/** `misreported`: an update takes effect but is reported as failed. `stale`: see `System.readStale`. */
export const DEFECT_KINDS = ['lost', 'repeated', 'misreported', 'stale'] as const;
export type DefectKind = (typeof DEFECT_KINDS)[number];

export interface Defect {
  readonly kind: DefectKind;
  /** The number of requests that precede the affected one. */
  readonly victim: number;
}

/** These two ratios make about a third of a run's load indeterminate, including its recovery period. */
const OUTAGE_RATIO = 0.4;
const SCATTERED_RATIO = 0.25;
/** The fraction of indeterminate operations that time out. The others get a prompt error. */
const TIMEOUT_RATIO = 0.02;
const LATENCY_NS_MIN = 1e6;
const EXTRA_LATENCY_NS_MEAN = 4e6;
const LATE_NS_MAX = 5e9;
const REPEAT_NS_MAX = 1e8;

export class FaultyService {
  /** The possible victims: the operations that were acknowledged before the time limit, by request number. */
  readonly acknowledged = new Map<number, Invocation>();
  /** Neither count includes the final reads. */
  readonly load = { requests: 0, indeterminate: 0 };
  readonly #system: System;
  readonly #scenario: Scenario;
  readonly #defect: Defect | undefined;
  readonly #random: KeyedRandom;
  readonly #outages: KeyedRandom;
  /** Sorted by time. */
  readonly #delayed: Request[] = [];
  #requests = 0;

  constructor(system: System, scenario: Scenario, defect?: Defect) {
    this.#system = system;
    this.#scenario = scenario;
    this.#defect = defect;
    this.#random = new KeyedRandom(scenario.seed, 'outcomes');
    this.#outages = new KeyedRandom(scenario.seed, 'outages');
  }

  respond(request: Request): Ending {
    while ((this.#delayed[0]?.timeNs ?? Infinity) <= request.timeNs)
      this.#system.execute(this.#delayed.shift()!);
    const { timeLimitS, recoveryS, nemesisIntervalS } = this.#scenario;
    const timeS = request.timeNs / NS_PER_S;
    const number = this.#requests++;
    const random = this.#random.at(number);
    const latencyNs = LATENCY_NS_MIN + Math.round(random.exponential(EXTRA_LATENCY_NS_MEAN));
    if (timeS < timeLimitS + recoveryS) this.load.requests++;
    if (timeS >= timeLimitS) return { latencyNs, ...this.#system.execute(request) };

    const isOutage = this.#outages.at(Math.floor(timeS / nemesisIntervalS)).chance(OUTAGE_RATIO);
    if (isOutage || random.chance(SCATTERED_RATIO)) {
      this.#executeIndeterminate(request, random);
      return random.chance(TIMEOUT_RATIO) ? null : { latencyNs, type: 'info', error: 'timeout' };
    }
    const completion =
      number === this.#defect?.victim
        ? this.#executeWrongly(this.#defect.kind, request, random)
        : this.#system.execute(request);
    if (completion.type === 'ok') this.acknowledged.set(number, request.op);
    return { latencyNs, ...completion };
  }

  #executeIndeterminate(request: Request, random: Random): void {
    this.load.indeterminate++;
    const effect = random.pick(['at once', 'late', 'never']);
    if (effect === 'at once') this.#system.execute(request);
    if (effect === 'late') this.#delay(request, random.int(LATE_NS_MAX));
  }

  #executeWrongly(kind: DefectKind, request: Request, random: Random): Completion {
    if (kind === 'lost') return this.#system.lose(request);
    if (kind === 'stale') return this.#system.readStale!(request);
    const completion = this.#system.execute(request);
    if (kind === 'misreported') return { type: 'fail', error: 'unavailable' };
    this.#delay({ ...request, isRepeat: true }, random.int(REPEAT_NS_MAX));
    return completion;
  }

  #delay(request: Request, delayNs: number): void {
    const timeNs = request.timeNs + delayNs;
    const index = this.#delayed.findLastIndex((each) => each.timeNs <= timeNs) + 1;
    this.#delayed.splice(index, 0, { ...request, timeNs });
  }
}
