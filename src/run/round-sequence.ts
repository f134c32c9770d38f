/**
 * Takes a run through the rounds of its scenario. After each round the faults are healed, and the load
 * continues until the system serves. The next round begins only if the system serves within the recovery
 * period and the run has not failed. Otherwise the run goes on to its recovery period and its final reads,
 * and its scenario then lists only the rounds that began.
 *
 * No round behaves differently because it is the last, so that shorter scenario replays the run exactly.
 */
import type { ClusterView, Context } from '../core/context.ts';
import { provesNemesis } from '../core/faults/fault-record.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { restrictedView } from '../core/faults/victims.ts';
import type { Asked, Generator, GeneratorLike } from '../core/generator.ts';
import { nextOp } from '../core/generators/ask.ts';
import type { Stretch } from '../core/generators/between.ts';
import { concat } from '../core/generators/concat.ts';
import { lazy } from '../core/generators/lazy.ts';
import { sleep } from '../core/generators/sleep.ts';
import type { NewOp } from '../core/history/history.ts';
import { type Scenario, withFirstRecovery } from '../core/scenario.ts';
import { type RoundSpan, type ScenarioRound, scenarioOfRound, withRounds } from '../core/scenario-rounds.ts';
import { NS_PER_MS, NS_PER_S } from '../core/time.ts';
import { roundLabel } from '../core/verdict/failing-round.ts';
import { usedCapabilities } from './capabilities.ts';
import { effectEndNs } from './main-phase.ts';
import { RecoveryEvidence } from './recovery-evidence.ts';
import { eligibleNodesOf } from './resolve/node-targets.ts';
import type { System } from './system.ts';

export interface RoundOptions {
  /** Called before each round but the first. False omits the round. */
  mayBeginRound?(round: ScenarioRound): boolean;
  /** The user has written the rounds, so a run that does not reach all of them is not valid. */
  readonly requiresAllRounds?: boolean | undefined;
}

interface RoundControl extends RoundOptions {
  /** Checks the history so far. */
  hasFailed(): boolean;
}

/** A round that has begun. Its stretch ends at its time limit. */
export interface BegunRound extends Stretch {
  readonly scenario: Scenario;
  readonly nemeses: readonly Nemesis[];
}

/** Makes generators for the nemesis thread. Each of them ends with the heals of its faults. */
export interface RoundFaults {
  regular(round: BegunRound): GeneratorLike;
  /** One brief fault of the nemesis. */
  makeUp(round: BegunRound, nemesis: Nemesis): GeneratorLike;
}

/** A nemesis that has not yet taken effect gets up to this many make-up faults in each of its rounds. */
const ROUND_MAKE_UPS_MAX = 3;

interface Entry extends BegunRound {
  readonly round: ScenarioRound;
  readonly view: ClusterView;
  healedNs?: number;
}

/** All states of the run's generator share this object. */
export class RoundSequence {
  readonly evidence: RecoveryEvidence;
  /** In the simulator, the number of events before each round. */
  readonly eventCounts: number[] = [];
  readonly #system: System;
  /** The rounds that have neither begun nor been omitted. */
  readonly #waiting: ScenarioRound[];
  readonly #control: RoundControl;
  readonly #entries: Entry[] = [];
  #lastEffectNs = 0;
  #obstacle: string | undefined;

  constructor(system: System, control: RoundControl) {
    this.#system = system;
    this.#waiting = [...system.scenario.rounds!];
    this.#control = control;
    this.evidence = new RecoveryEvidence(system.scenario);
  }

  /** The cluster as the nemeses of the current round see it. */
  get view(): ClusterView {
    const current = (): ClusterView => this.#entries.at(-1)?.view ?? this.#system.cluster.view;
    return {
      get nodes() {
        return current().nodes;
      },
      get steps() {
        return current().steps;
      },
    };
  }

  /** The round whose time limit has not passed, and whose faults are not over. */
  activeAt(timeNs: number): BegunRound | undefined {
    const latest = this.#entries.at(-1);
    return latest !== undefined && latest.healedNs === undefined && timeNs < latest.endNs
      ? latest
      : undefined;
  }

  get spans(): RoundSpan[] {
    return this.#entries.map(({ beginNs, healedNs }) => ({
      beginMs: beginNs / NS_PER_MS,
      ...(healedNs !== undefined && { healedMs: healedNs / NS_PER_MS }),
    }));
  }

  /** The latest round that has begun, as in `round 2 (leader-kills)`. */
  get currentName(): string | undefined {
    const latest = this.#entries.at(-1);
    return latest && `round ${this.#entries.length} (${roundLabel(latest.round)})`;
  }

  /** Why the last rounds have not begun, if the run has ended without them. */
  get omission(): string | undefined {
    if (this.#waiting.length === 0 || this.#obstacle === undefined) return undefined;
    const [count, planned] = [this.#entries.length, this.#system.scenario.rounds!.length];
    return `the run ended after round ${count} of the ${planned} that were given, because ${this.#obstacle}`;
  }

  /** The scenario without the rounds that have not begun. It retains at least the first. */
  shortened(scenario: Scenario): Scenario {
    const { parts, scenario: planned } = this.#system;
    const begun = this.#entries.map(({ round }) => round);
    const rounds = begun.length > 0 ? begun : planned.rounds!.slice(0, 1);
    if (rounds.length === planned.rounds!.length) return scenario;
    const shorter = withRounds(scenario, rounds);
    const used: string[] = usedCapabilities({ ...parts, nemeses: this.#nemesesNamed(shorter.nemeses) });
    const all = new Set([...usedCapabilities(parts), ...(scenario.preparedFor ?? [])]);
    const preparedFor = [...all].filter((each) => !used.includes(each));
    return preparedFor.length === 0 ? shorter : { ...shorter, preparedFor };
  }

  /** Takes each event of the history. */
  observe(op: NewOp): void {
    if (op.process !== 'nemesis') {
      this.evidence.observe(op, op.process % this.#system.scenario.concurrency);
      return;
    }
    this.#lastEffectNs = Math.max(this.#lastEffectNs, effectEndNs(op));
    this.evidence.restart(this.#lastEffectNs);
  }

  /** The faults of all rounds. The first round begins when the generator is first polled. */
  faults(faults: RoundFaults): GeneratorLike {
    let first: GeneratorLike | undefined;
    return lazy(({ timeNs }) => {
      first ??= this.#begin(faults, timeNs);
      return first;
    });
  }

  #begin(faults: RoundFaults, beginNs: number): GeneratorLike {
    const { scenario: whole, parts, cluster } = this.#system;
    const round = this.#waiting.shift()!;
    const scenario = scenarioOfRound(whole, round);
    const nemeses = this.#nemesesNamed(scenario.nemeses);
    const eligibleNodes = eligibleNodesOf(scenario.nemesisTargets, { nemeses, layout: parts.layout });
    const view = eligibleNodes === null ? cluster.view : restrictedView(cluster.view, eligibleNodes);
    const endNs = beginNs + Math.round(scenario.timeLimitS * NS_PER_S);
    const entry: Entry = { round, scenario, nemeses, beginNs, endNs, view };
    this.#entries.push(entry);
    if (cluster.trace?.length !== undefined) this.eventCounts.push(cluster.trace.length);
    const { triggers: patterns = [], nemesisIntervalS } = scenario;
    cluster.triggers?.reset?.({ patterns, intervalMs: nemesisIntervalS * 1000, eligibleNodes });
    // A generator advances only with an operation. Without the empty sleep, each poll would pass this round.
    return concat(sleep(0), faults.regular(entry), this.#afterHeals(entry, faults, ROUND_MAKE_UPS_MAX));
  }

  /** Waits until the system serves, and continues with make-up faults or the next round. */
  #afterHeals(entry: Entry, faults: RoundFaults, attemptsLeft: number): Generator {
    const { scenario, journal } = this.#system;
    // The replay of an extended run must wait as long as that run did, before it knew of the extension.
    const { recoveryS } = withFirstRecovery(scenario);
    let healedNs: number | undefined;
    // A generator is polled repeatedly, and must get the same decision each time.
    let sequel: GeneratorLike | undefined;
    const decide = (): GeneratorLike => {
      const records = journal.faults();
      // A further fault would add to one that no heal has ended, and might affect a majority.
      if (records.some(({ untilMs }) => untilMs === null)) return this.#end('a fault was not healed');
      const proven = records.filter(provesNemesis).map(({ nemesis }) => nemesis);
      const idle = entry.nemeses.filter(({ name }) => !proven.includes(name));
      // A schedule lists exactly the faults that its author wants.
      if (idle.length === 0 || attemptsLeft === 0 || entry.scenario.schedule !== undefined)
        return this.#next(faults);
      const makeUps = idle.map((nemesis) => faults.makeUp(entry, nemesis));
      return concat(sleep(0), ...makeUps, this.#afterHeals(entry, faults, attemptsLeft - 1));
    };
    const op = (context: Context): Asked => {
      if (sequel === undefined) {
        if (context.freeCount === 0) return 'pending';
        healedNs ??= context.timeNs;
        entry.healedNs = healedNs;
        const dueNs = Math.max(healedNs, this.#lastEffectNs) + recoveryS * NS_PER_S;
        const { isServing } = this.evidence;
        if (!isServing && context.timeNs < dueNs) return dueNs;
        sequel = isServing ? decide() : this.#end(`some client node did not serve within ${recoveryS} s`);
      }
      return nextOp(sequel, context);
    };
    const generator: Generator = { op, update: () => generator };
    return generator;
  }

  #next(faults: RoundFaults): GeneratorLike {
    const waiting = this.#waiting;
    while (waiting.length > 0 && this.#control.mayBeginRound?.(waiting[0]!) === false) waiting.shift();
    if (waiting.length === 0) return null;
    if (this.#control.hasFailed()) return this.#end('the history had an anomaly');
    // In real time, the check of the history so far has taken a while.
    return this.#begin(faults, this.#system.cluster.time.nowNs());
  }

  #end(obstacle: string): null {
    this.#obstacle = obstacle;
    return null;
  }

  /** The scenario names a user's nemesis by its path, at the position that the plug-in has in `parts`. */
  #nemesesNamed(names: readonly string[]): Nemesis[] {
    const { scenario, parts } = this.#system;
    return names.flatMap((name) => parts.nemeses[scenario.nemeses.indexOf(name)] ?? []);
  }
}
