/** Builds witnesses: a one-sentence explanation of each violation, with the operations involved. */
import type { Anomaly, History } from '../../src/index.ts';
import { describeOp, inOrder, keyPrefix } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { lacking, repeated, resultSubject, surplus } from '../lib/mismatch.ts';
import type { Change } from './changes.ts';
import type { Read } from './read-checker.ts';

type Evidence = Omit<Anomaly, 'type'>;

export class Explainer {
  readonly #history: History;

  constructor(history: History) {
    this.#history = history;
  }

  unwritten(read: Read, value: unknown, writer: Change | undefined): Evidence {
    const why = writer?.hasFailed
      ? `whose write, operation ${writer.index}, had failed`
      : 'which had not been written';
    return this.#evidence(
      read,
      [writer?.hasFailed ? writer.index : read.index],
      `shows ${formatValue(value)}, ${why}`,
      value,
      surplus,
    );
  }

  duplicated(read: Read, { index, value }: Change): Evidence {
    return this.#evidence(read, [index], `shows ${formatValue(value)} more than once`, value, (subject) =>
      repeated(subject, value),
    );
  }

  beside(read: Read, replaced: Change, by: Change): Evidence {
    const how = by.over.includes(replaced)
      ? 'whose writer had read it and replaced it'
      : 'which had replaced it through a chain of writes';
    const text = `shows ${formatValue(replaced.value)} beside ${formatValue(by.value)}, ${how}`;
    return this.#evidence(read, [replaced.index, by.index], text, replaced.value, surplus);
  }

  lost(read: Read, { index, value }: Change, by: number): Evidence {
    const known = by === index ? 'its write was acknowledged' : `operation ${by} had read it`;
    const text = `lacks ${formatValue(value)}, although ${known} and no client had replaced it`;
    return this.#evidence(read, [index, by], text, value, lacking);
  }

  resurrected(read: Read, { index, value }: Change, by: number): Evidence {
    const text = `shows ${formatValue(value)}, which had already been replaced, as operation ${by} proves`;
    return this.#evidence(read, [index, by], text, value, surplus);
  }

  #evidence(
    read: Read,
    others: readonly number[],
    text: string,
    value: unknown,
    sides: typeof lacking,
  ): Evidence {
    const key = this.#history.keyAt(read.index);
    return {
      message: `${keyPrefix(key)}${describeOp(this.#history, read.index)} ${text}`,
      mismatch: sides(resultSubject(this.#history, read.index), [value], read.values.length),
      ops: inOrder([...others, read.index]),
      ...(key === undefined ? {} : { key }),
      detail: { read: read.index, value },
    };
  }
}
