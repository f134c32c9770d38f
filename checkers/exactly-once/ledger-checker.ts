/** Checks each ledger read against the submissions, reporting each finding once per id. */
import { type History, NONE } from '../../src/index.ts';
import type { Findings } from '../lib/findings.ts';
import { type Entry, eachEntry } from './entries.ts';
import { Explainer } from './explain.ts';
import type { EffectId, Ledger } from './ledgers.ts';

export interface LedgerCheckerInput {
  readonly history: History;
  readonly ledger: Ledger;
  readonly findings: Findings;
  readonly realtime: boolean;
  readonly allowsDuplicates: boolean;
}

export class LedgerChecker {
  /** Number of ids in the last ledger. */
  effects = 0;
  /** How many of those had an indeterminate outcome. */
  recovered = 0;
  readonly #input: LedgerCheckerInput;
  readonly #explain: Explainer;
  /** (type, id) pairs already reported. */
  readonly #reported = new Set<string>();
  /** By code: how often each submitted id occurs in the last ledger. */
  #counts = new Int32Array(0);

  constructor(input: LedgerCheckerInput) {
    this.#input = input;
    this.#explain = new Explainer(input.history, input.ledger);
  }

  get acknowledged(): number {
    return this.#input.ledger.okAttempt.filter((index) => index !== NONE).length;
  }

  /** The number of submitted ids that the last ledger has more than once. */
  get duplicates(): number {
    return this.#counts.filter((count) => count > 1).length;
  }

  /** Checks the contents of each ledger read. Returns an error message if one cannot be checked. */
  checkReads(): string | undefined {
    const { ledger } = this.#input;
    for (const read of ledger.reads) {
      const inputError = this.#checkRead(read);
      if (inputError !== undefined) return inputError;
    }
    this.effects = this.#counts.reduce((sum, count) => sum + Math.min(count, 1), 0);
    this.recovered = this.#counts.reduce((sum, count, code) => {
      const isOpen = ledger.okAttempt[code] === NONE && ledger.attempt[code] !== NONE;
      return sum + (count > 0 && isOpen ? 1 : 0);
    }, 0);
    return undefined;
  }

  #checkRead(read: number): string | undefined {
    const { history, ledger } = this.#input;
    const counts = new Int32Array(ledger.ids.size);
    const unknownIds = new Map<EffectId, number>();
    /** By resource, the entry with the highest token so far. */
    const newest = new Map<EffectId, Entry>();
    const inputError = eachEntry(history, read, (entry) => {
      if (entry.count === 0) return;
      const code = ledger.ids.find(entry.id);
      if (code === NONE) unknownIds.set(entry.id, (unknownIds.get(entry.id) ?? 0) + entry.count);
      else counts[code]! += entry.count;
      if (entry.token !== undefined) this.#checkToken(read, entry, newest);
    });
    if (inputError !== undefined) return inputError;
    for (const [id, count] of unknownIds) this.#checkUnknownId({ read, id, count });
    for (let code = 0; code < counts.length; code++) {
      if (counts[code]! > 0) this.#checkEffect({ read, code, count: counts[code]! });
    }
    this.#counts = counts;
    return undefined;
  }

  #checkToken(read: number, entry: Entry, newest: Map<EffectId, Entry>): void {
    const resource = entry.resource ?? entry.id;
    const before = newest.get(resource);
    if (before !== undefined && before.token! > entry.token!) {
      this.#report('stale-effect', entry.id, () => this.#explain.stale({ read, before, entry }));
    } else newest.set(resource, entry);
  }

  #checkUnknownId({ read, id, count }: { read: number; id: EffectId; count: number }): void {
    this.#report('unexpected-effect', id, () => this.#explain.unexpected({ read, id, submit: NONE }));
    this.#checkCount(read, id, count);
  }

  #checkEffect({ read, code, count }: { read: number; code: number; count: number }): void {
    const { history, ledger, realtime } = this.#input;
    const id = ledger.ids.values[code] as EffectId;
    const attempt = ledger.attempt[code]!;
    const failed = ledger.failedAttempt[code]!;
    const done = realtime ? history.pairOf(read) : Number.POSITIVE_INFINITY;
    const isPossible = attempt !== NONE && attempt < done;
    if (!isPossible && failed !== NONE && failed < done) {
      this.#report('aborted-effect', id, () => this.#explain.aborted({ read, id, submit: failed }));
    } else if (!isPossible) {
      const submit = attempt === NONE ? failed : attempt;
      this.#report('unexpected-effect', id, () => this.#explain.unexpected({ read, id, submit }));
    }
    this.#checkCount(read, id, count);
  }

  #checkCount(read: number, id: EffectId, count: number): void {
    if (count > 1 && !this.#input.allowsDuplicates)
      this.#report('duplicated-effect', id, () => this.#explain.duplicated({ read, id, count }));
  }

  /** Checks the last ledger for missing effects. Returns how many were acknowledged too late to check. */
  checkLosses(): number {
    const { history, ledger, findings, realtime } = this.#input;
    const read = ledger.reads.at(-1);
    if (read === undefined || !realtime) return 0;
    let late = 0;
    for (let code = 0; code < ledger.okAttempt.length; code++) {
      const submit = ledger.okAttempt[code]!;
      if (submit === NONE || this.#counts[code]! > 0) continue;
      if (history.pairOf(submit) > read) late++;
      else {
        const id = ledger.ids.values[code] as EffectId;
        findings.add('lost-effect', () => this.#explain.lost({ read, id, submit }));
      }
    }
    return late;
  }

  #report(type: string, id: EffectId, explain: Parameters<Findings['add']>[1]): void {
    const name = `${type} ${JSON.stringify(id)}`;
    if (this.#reported.has(name)) return;
    this.#reported.add(name);
    this.#input.findings.add(type, explain);
  }
}
