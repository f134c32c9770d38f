/** Counter observations: tracks the largest value per key, either per process or globally. */
import type { Anomaly, History, Key } from '../../src/index.ts';
import type { Findings } from '../lib/findings.ts';
import { resultSubject, wrongValue } from '../lib/mismatch.ts';
import { clockFor } from '../lib/wording.ts';

export type OrderScope = 'process' | 'realtime';

/** A number that an operation returned. */
interface Observation {
  /** Invocation index. */
  readonly index: number;
  readonly completion: number;
  readonly number: number;
  /** It includes the operation's own increment, so it must exceed all earlier values. */
  readonly isOwn: boolean;
}

export interface ObservationsInput {
  readonly history: History;
  readonly findings: Findings;
  readonly order: OrderScope;
}

export class Observations {
  count = 0;
  /** The observations that had an earlier one to contradict. */
  compared = 0;
  readonly #input: ObservationsInput;
  /** The largest number of a key, by process, or under `'all'`. */
  readonly #largest = new Map<Key | undefined, Map<number | 'all', Observation>>();
  /** By process: the largest observation at the invocation of its in-flight operation. */
  readonly #floors = new Map<number, Observation | undefined>();

  constructor(input: ObservationsInput) {
    this.#input = input;
  }

  get keys(): number {
    return this.#largest.size;
  }

  begin(index: number): void {
    const { history } = this.#input;
    const floor = this.#largest.get(history.keyAt(index))?.get(this.#observer(index));
    this.#floors.set(history.processAt(index) as number, floor);
  }

  end(observation: Observation): void {
    const { history, findings } = this.#input;
    const key = history.keyAt(observation.index);
    const floor = this.#floors.get(history.processAt(observation.index) as number);
    this.count++;
    if (floor !== undefined) this.compared++;
    const isBelow =
      floor !== undefined &&
      (observation.isOwn ? observation.number <= floor.number : observation.number < floor.number);
    if (isBelow) findings.add(this.#typeOf(floor, observation), () => this.#explain(floor, observation));
    const byObserver = this.#largest.get(key) ?? new Map<number | 'all', Observation>();
    this.#largest.set(key, byObserver);
    const largest = byObserver.get(this.#observer(observation.index));
    if (largest === undefined || largest.number < observation.number) {
      byObserver.set(this.#observer(observation.index), observation);
    }
  }

  #observer(index: number): number | 'all' {
    return this.#input.order === 'realtime' ? 'all' : (this.#input.history.processAt(index) as number);
  }

  #typeOf(before: Observation, after: Observation): string {
    const { history } = this.#input;
    const isSame = history.processAt(before.index) === history.processAt(after.index);
    return isSame ? 'nonmonotonic-read' : 'stale-read';
  }

  #explain(before: Observation, after: Observation): Omit<Anomaly, 'type'> {
    const { history } = this.#input;
    const key = history.keyAt(after.index);
    const isStale = this.#typeOf(before, after) === 'stale-read';
    const clock = clockFor([before.completion, after.index].map((index) => history.timeNsAt(index)));
    const [completed, began] = [before.completion, after.index].map((index) =>
      clock(history.timeNsAt(index)),
    );
    const [did, had] = [after, before].map(({ isOwn }) => (isOwn ? 'raised the counter to' : 'read'));
    const where = key === undefined ? '' : `key ${key}: `;
    const who = isStale ? `process ${history.processAt(before.index)}` : 'it';
    return {
      message:
        `${where}process ${history.processAt(after.index)} ${did} ${after.number} (operation ${after.index}), ` +
        `although ${who} had ${had} ${before.number} before (operation ${before.index})`,
      mismatch: wrongValue(
        resultSubject(history, after.index),
        after.isOwn ? `more than ${before.number}` : { kind: 'range', min: before.number },
        after.number,
      ),
      steps: [
        `Operation ${before.index} returned ${before.number} and completed at ${completed}.`,
        `Operation ${after.index} began after that, at ${began}, and returned ${after.number}.`,
        after.isOwn
          ? `It is an increment, so it must return more than ${before.number}.`
          : `The number only grows, so it must return at least ${before.number}.`,
      ],
      ops: [before.index, after.index],
      ...(key === undefined ? {} : { key }),
      rulesOut: [isStale ? 'linearizable' : 'monotonic-reads'],
      detail: { before: before.number, after: after.number },
    };
  }
}
