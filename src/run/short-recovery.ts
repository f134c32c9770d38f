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
import type { GeneratorEvent } from '../core/generator.ts';
import { KeyedRandom } from '../core/random.ts';
import type { Scenario } from '../core/scenario.ts';
import { RecoveryEvidence } from './recovery-evidence.ts';

/** The pause may add this share to the simulated events of the run. */
const PAUSE_EVENTS_RATIO = 0.25;
/** Of this many consecutive seeds, one pauses until the period ends at any cost, to show late anomalies. */
const WHOLE_PAUSE_EVERY = 4;
const PAUSE_STEP_NS = 250e6;
const STEADY_NS = 2e9;

function waitsWholePeriod(seed: number): boolean {
  const ofGroup = new KeyedRandom(Math.floor(seed / WHOLE_PAUSE_EVERY), 'short-recovery').at(0);
  return seed % WHOLE_PAUSE_EVERY === ofGroup.int(WHOLE_PAUSE_EVERY);
}

/** How long the recovery period of a real run lasts if its system recovers at once. */
export function shortestRecoveryS({ shortRecovery, seed, recoveryS }: Scenario): number {
  return shortRecovery && !waitsWholePeriod(seed) ? Math.min(recoveryS, STEADY_NS / 1e9) : recoveryS;
}

/** All states of the main phase share this object. */
export class ShortRecovery {
  /** When the load ended, if the clients have paused or the period was cut short. */
  endedAtNs: number | undefined;
  readonly #recoveryNs: number;
  readonly #evidence: RecoveryEvidence;
  /** Undefined in real time. */
  readonly #eventCount: (() => number) | undefined;
  readonly #isPauseWhole: boolean;
  #pause: { readonly eventsMax: number; untilNs: number } | undefined;
  #resumedNs = -Infinity;

  constructor(scenario: Scenario, eventCount?: () => number) {
    const { seed, recoveryS } = scenario;
    this.#evidence = new RecoveryEvidence(scenario);
    this.#recoveryNs = recoveryS * 1e9;
    this.#eventCount = eventCount;
    this.#isPauseWhole = waitsWholePeriod(seed);
  }

  /** Discards the evidence so far. */
  restart(sinceNs: number): void {
    this.#evidence.restart(sinceNs);
  }

  observe({ op, thread }: GeneratorEvent): void {
    this.#evidence.observe(op, thread);
  }

  get rateMin(): number {
    return this.#evidence.rateMin;
  }

  get hasRecovered(): boolean {
    return this.#evidence.hasRecovered;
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
    if (this.#isPauseWhole || !this.hasRecovered || this.#evidence.recoveredNs > sinceNs) return 'load';
    if (this.#evidence.hasOpInFlightSince(sinceNs)) return 'load';
    this.endedAtNs = nowNs;
    return 'end';
  }
}
