/**
 * Ends a recovery period once the system has recovered (`--short-recovery`):
 *
 * 1. The load continues until every client node and every function has answered, with no failure between.
 * 2. The clients pause, so that leases and timeouts can expire at little cost. The pause lasts until the end
 *    of the period, unless the system is so busy by itself that waiting would be most of the run's cost.
 * 3. The load resumes until the system has answered in the same way again.
 *
 * A pause saves nothing in real time. There the load continues after step 1, until the system has answered
 * without a failure for two seconds and no older operation is in flight.
 */
import type { ThreadId } from '../core/context.ts';
import { isDeliberate, isUnsent, responseKind } from '../core/errors.ts';
import type { GeneratorEvent } from '../core/generator.ts';
import { KeyedRandom } from '../core/random.ts';
import type { Scenario } from '../core/scenario.ts';

/** Each client node must give this many answers in a row, and all nodes together at least `ANSWERS_MIN`. */
const NODE_ANSWERS_MIN = 2;
const ANSWERS_MIN = 5;
/** From the first answer to this many in a row, the load has up to this rate. */
const HURRIED = { answersMax: 100, rateMax: 50 } as const;
/** The pause may add this share to the simulated events of the run. */
const PAUSE_EVENTS_RATIO = 0.25;
/** Of this many consecutive seeds, one pauses until the period ends at any cost, to show late anomalies. */
const WHOLE_PAUSE_EVERY = 4;
const PAUSE_STEP_NS = 250e6;
const STEADY_NS = 2e9;

/** Watches the client operations for evidence of recovery. It is shared by all states of the main phase. */
export class ShortRecovery {
  /** When the load ended, if the clients have paused or the period was cut short. */
  endedAtNs: number | undefined;
  readonly #recoveryNs: number;
  readonly #hurriedRate: number;
  readonly #nodeCount: number;
  /** Undefined in real time. */
  readonly #eventCount: (() => number) | undefined;
  readonly #isPauseWhole: boolean;
  /** The functions that have been served at any time. */
  readonly #working = new Set<string>();
  /** When each thread invoked the operation that it has in flight. */
  readonly #invokedNs = new Map<ThreadId, number>();
  /** The evidence comes from the operations that were invoked from this time on. */
  #sinceNs = 0;
  readonly #answersByNode: number[];
  readonly #served = new Set<string>();
  #pause: { readonly eventsMax: number; untilNs: number } | undefined;
  #resumedNs = -Infinity;
  /** When the evidence became complete. */
  #recoveredNs = Infinity;

  constructor(scenario: Scenario, eventCount?: () => number) {
    const { seed, nodes, clientNodes, concurrency, rate, recoveryS } = scenario;
    this.#hurriedRate = Math.min(rate, HURRIED.rateMax);
    this.#recoveryNs = recoveryS * 1e9;
    this.#nodeCount = clientNodes?.length ?? nodes;
    this.#answersByNode = new Array<number>(Math.min(this.#nodeCount, concurrency)).fill(0);
    this.#eventCount = eventCount;
    const ofGroup = new KeyedRandom(Math.floor(seed / WHOLE_PAUSE_EVERY), 'short-recovery').at(0);
    this.#isPauseWhole = seed % WHOLE_PAUSE_EVERY === ofGroup.int(WHOLE_PAUSE_EVERY);
  }

  /** Discards the evidence so far. */
  restart(sinceNs: number): void {
    this.#sinceNs = Math.max(this.#sinceNs, sinceNs);
    this.#answersByNode.fill(0);
    this.#served.clear();
    this.#recoveredNs = Infinity;
  }

  observe({ op, thread }: GeneratorEvent): void {
    if (op.type === 'invoke') {
      this.#invokedNs.set(thread, op.timeNs);
      return;
    }
    const invokedNs = this.#invokedNs.get(thread)!;
    this.#invokedNs.delete(thread);
    if (isUnsent(op.error)) return;
    const response = responseKind(op.type, op.error);
    const isServed = response === 'served';
    if (isServed) this.#working.add(op.f);
    if (invokedNs < this.#sinceNs) return;
    if (isDeliberate(response)) this.#answersByNode[thread % this.#nodeCount]!++;
    else this.restart(op.timeNs);
    if (isServed) this.#served.add(op.f);
    if (this.#recoveredNs === Infinity && this.hasRecovered) this.#recoveredNs = op.timeNs;
  }

  /** At a low `--recovery-rate`, the evidence would take seconds, which a busy system makes expensive. */
  get rateMin(): number {
    const answerCount = this.#answerCount;
    return answerCount > 0 && answerCount < HURRIED.answersMax ? this.#hurriedRate : 0;
  }

  get #answerCount(): number {
    return this.#answersByNode.reduce((sum, count) => sum + count);
  }

  get hasRecovered(): boolean {
    return (
      this.#served.size > 0 &&
      this.#served.size === this.#working.size &&
      this.#answersByNode.every((count) => count >= NODE_ANSWERS_MIN) &&
      this.#answerCount >= ANSWERS_MIN
    );
  }

  /** The load may last beyond the period, to show that the system still answers after the pause. */
  get loadEndNs(): number {
    return this.#resumedNs + this.#recoveryNs;
  }

  /** Called in the last recovery period. A time means that the clients pause at least until then. */
  next(nowNs: number, periodEndNs: number): 'load' | 'end' | number {
    if (this.#eventCount === undefined) return this.#nextInRealTime(nowNs);
    if (this.#pause === undefined) {
      if (!this.hasRecovered) return 'load';
      const eventsMax = this.#isPauseWhole ? Infinity : this.#eventCount() * (1 + PAUSE_EVENTS_RATIO);
      this.#pause = { eventsMax, untilNs: nowNs };
    }
    this.endedAtNs = nowNs;
    if (this.#resumedNs !== -Infinity) return this.hasRecovered ? 'end' : 'load';
    const pause = this.#pause;
    if (nowNs < pause.untilNs) return pause.untilNs;
    if (nowNs < periodEndNs && this.#eventCount() <= pause.eventsMax) {
      pause.untilNs = Math.min(periodEndNs, nowNs + PAUSE_STEP_NS);
      return pause.untilNs;
    }
    this.#resumedNs = nowNs;
    this.restart(nowNs);
    return 'load';
  }

  #nextInRealTime(nowNs: number): 'load' | 'end' {
    // A generator is polled repeatedly, and must not resume once it has ended.
    if (this.endedAtNs !== undefined) return 'end';
    const sinceNs = nowNs - STEADY_NS;
    if (this.#isPauseWhole || !this.hasRecovered || this.#recoveredNs > sinceNs) return 'load';
    if ([...this.#invokedNs.values()].some((invokedNs) => invokedNs < sinceNs)) return 'load';
    this.endedAtNs = nowNs;
    return 'end';
  }
}
