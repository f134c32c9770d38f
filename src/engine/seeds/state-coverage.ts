/**
 * Approximates the states that a run reaches by short sequences of its events: two in a row on a node, and
 * three in the whole cluster. An event is a log line or a fault. Each outcome of an assertion is a state too,
 * and each statement of a Node program, which may log nothing.
 */
import { parseAssertionLine } from '../../core/assertion.ts';
import type { LogLine } from '../../core/cluster.ts';
import { type FileCoverage, NEVER } from '../../core/code-coverage.ts';
import type { FaultValue } from '../../core/faults/nemesis.ts';
import type { NewOp } from '../../core/history/history.ts';
import { logEventName } from '../../core/log-event-name.ts';
import { hash3, hashString } from '../../core/random.ts';
import type { Recorder } from '../../run.ts';

/** More would only bloat the stored results. */
const STATES_MAX = 1000;

/** The hash of a state, and when the run first reached it. */
export type ReachedState = readonly [state: number, atNs: number];

export class StateCoverage implements Recorder {
  readonly dir = '';
  readonly #seen = new Map<number, number>();
  /** The latest event of each node, and the latest two log events of the cluster. */
  readonly #latest = new Map<string, number>();
  #previous = 0;
  #beforePrevious = 0;

  /** A fault is no state by itself, but gives context to the node's next event. */
  op({ process, type, f, value }: NewOp): void {
    if (process !== 'nemesis' || type !== 'invoke') return;
    const { nodes = [] } = (value ?? {}) as Partial<FaultValue>;
    for (const node of nodes) this.#latest.set(node, hashString(f));
  }

  log({ node, text, timeNs }: LogLine): void {
    const assertion = parseAssertionLine(text);
    if (assertion !== undefined) {
      if ('hit' in assertion && assertion.hit)
        this.#see(hash3(hashString(assertion.message), Number(assertion.condition), 1), timeNs);
      return;
    }
    const event = hashString(logEventName(text));
    this.#see(hash3(this.#latest.get(node) ?? 0, event, 0), timeNs);
    this.#latest.set(node, event);
    // The same event on several nodes counts once, or the cluster's size would look like novelty.
    if (event === this.#previous) return;
    this.#see(hash3(this.#beforePrevious, this.#previous, event), timeNs);
    this.#beforePrevious = this.#previous;
    this.#previous = event;
  }

  /** What ran first in the same instant is one state, or a long function would count as many. */
  addCode(files: readonly FileCoverage[]): void {
    const byTime = new Map<number, number>();
    for (const { id, firstRunNs } of files)
      for (const [site, atNs] of firstRunNs.entries())
        if (atNs !== NEVER) byTime.set(atNs, hash3(id, site, 2));
    for (const [atNs, state] of byTime) this.#see(state, atNs);
  }

  #see(state: number, timeNs: number): void {
    if (this.#seen.size < STATES_MAX && !this.#seen.has(state)) this.#seen.set(state, timeNs);
  }

  get states(): readonly ReachedState[] {
    return [...this.#seen];
  }
}
