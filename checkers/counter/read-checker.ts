/** Follows a history in event order and checks each read against its bounds when it completes. */
import type { Anomaly, History, Key } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { Findings, formatValue, malformed } from '../lib/findings.ts';
import { changeOf, outputAt } from './changes.ts';
import { explainRead } from './explain.ts';
import { withNamedAdds } from './explain-adds.ts';
import { attributionOf } from './misapplied-adds.ts';
import { type Bounds, type Certain, Sums } from './sums.ts';
import { type Add, type Read, Timeline } from './timeline.ts';

export type ReadScope = 'every' | 'final';

interface Counter {
  readonly sums: Sums;
  /** Number of adds that eventually succeed. */
  addCount: number;
  readonly adds: Add[];
  /** The reads that were checked. */
  readonly reads: Read[];
}

export class ReadChecker {
  readonly findings = new Findings();
  /** Describes the first read that was skipped because it did not return a number. */
  malformedRead: string | undefined;
  readonly #history: History;
  readonly #readScope: ReadScope;
  readonly #counters = new Map<Key | undefined, Counter>();
  readonly #failedAdds: Add[] = [];
  /** By process: what its in-flight read must see. */
  readonly #reading = new Map<number, Certain>();
  #reads = 0;
  #exactReads = 0;
  #nullReads = 0;
  #last: (Bounds & { readonly read: number }) | null = null;

  constructor(history: History, readScope: ReadScope) {
    this.#history = history;
    this.#readScope = readScope;
    eachClientOp(history, ({ index, outcome }) => {
      if (outcome === 'ok' && history.fAt(index) !== 'read') this.#counterOf(index).addCount++;
    });
  }

  /** Handles an invocation. */
  begin(index: number): void {
    const history = this.#history;
    const outcome = history.outcomeOf(index);
    const change = changeOf(history, index);
    if (outcome === 'fail') {
      if (change) this.#failedAdds.push({ index, end: history.pairOf(index), change });
      return;
    }
    const { sums, adds } = this.#counterOf(index);
    if (change) adds.push({ index, end: outcome === 'ok' ? history.pairOf(index) : Infinity, change });
    if (change !== undefined) sums.begin(change);
    else if (outcome === 'ok') this.#reading.set(history.processAt(index) as number, sums.certain());
  }

  /** Handles an `ok` completion. */
  end(index: number, completion: number): void {
    const { sums, addCount, reads } = this.#counterOf(index);
    const change = changeOf(this.#history, index);
    if (change !== undefined) {
      sums.succeed(change);
      return;
    }
    const output = outputAt(this.#history, completion);
    if (output !== null && typeof output !== 'number') {
      const problem = `returned ${formatValue(output)}, which is not a number`;
      this.malformedRead ??= malformed({ index, f: 'read' }, problem);
      return;
    }
    const certain = this.#reading.get(this.#history.processAt(index) as number)!;
    if (this.#readScope === 'final' && certain.count < addCount) return;
    const bounds = sums.boundsSince(certain);
    if (output === null) this.#nullReads++;
    const read = output ?? 0;
    reads.push({ index, end: completion, value: read, low: bounds.low, high: bounds.high });
    this.#check(reads.at(-1)!, bounds, sums.rounding());
  }

  #check(checked: Read, bounds: Bounds, rounding: number): void {
    const { index, value: read } = checked;
    this.#reads++;
    if (bounds.low === bounds.high) this.#exactReads++;
    this.#last = { ...bounds, read };
    const history = this.#history;
    if (read < bounds.low - rounding) {
      this.report('read-too-low', checked, () => explainRead({ history, index, read, bounds, isLow: true }));
    } else if (read > bounds.high + rounding) {
      this.report('read-too-high', checked, () =>
        explainRead({ history, index, read, bounds, isLow: false }),
      );
    }
  }

  /** Records a wrong read. Its witness has the proof, and names the adds that account for the value. */
  report(type: string, read: Read, prove: () => Omit<Anomaly, 'type'>): void {
    const history = this.#history;
    this.findings.add(type, () => {
      const { adds, reads } = this.#counterOf(read.index);
      const failed = this.#failedAdds.filter(
        ({ index }) => history.keyAt(index) === history.keyAt(read.index),
      );
      const timeline = new Timeline(adds, reads);
      return withNamedAdds(history, read, prove(), attributionOf(timeline, failed, read), timeline);
    });
  }

  /** The number of reads that returned null, which counts as 0. */
  get nullReads(): number {
    return this.#nullReads;
  }

  timelines(): Timeline[] {
    return [...this.#counters.values()].map(({ adds, reads }) => new Timeline(adds, reads));
  }

  get stats() {
    const counters = [...this.#counters.values()];
    return {
      counters: counters.length,
      adds: counters.reduce((sum, { addCount }) => sum + addCount, 0),
      reads: this.#reads,
      /** Reads whose lower and upper bounds are equal. */
      exactReads: this.#exactReads,
      last: this.#last,
    };
  }

  #counterOf(index: number): Counter {
    const key = this.#history.keyAt(index);
    let counter = this.#counters.get(key);
    if (counter === undefined) {
      counter = { sums: new Sums(), addCount: 0, adds: [], reads: [] };
      this.#counters.set(key, counter);
    }
    return counter;
  }
}
