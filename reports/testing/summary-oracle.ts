/** Checks what the text of an operation claims about its argument and result. */
import { expect } from 'vitest';
import { messagesOf, replicaValue } from './picture-oracles.ts';
import type { PlainOp } from './plain-ops.ts';

const ITEM_COUNT = /\(([\d,]+) items?\)/g;

export function expectTrueSummary(text: string, op: PlainOp): void {
  const list = replicaValue(op) as unknown[];
  const number = (digits: string | undefined) => Number(digits!.replaceAll(',', ''));
  const size = /→ ([\d,]+) (?:elements|actions?)(?:, (with|without) (?:(\d+) copies of )?(\S+))?$/.exec(text);
  const log = /^\w+, key (\S+): (?!read )(.*)$/.exec(text);
  const jobs = /^ledger → ([\d,]+) jobs?, ([\d,]+) leases?$/.exec(text);
  const members = /→ (\d+) members?, (\w+) ready$/.exec(text);
  const runs = /→ ([\d,]+) runs?$/.exec(text);
  if (members !== null) {
    const all = Object(op.output).members as [string, string, boolean][];
    const readyCount = all.filter(([, , isReady]) => isReady).length;
    expect([all.length, readyCount]).toEqual([number(members[1]), Number(members[2]) || 0]);
  } else if (runs !== null) {
    expect(Object(op.output).runs).toHaveLength(number(runs[1]));
  } else if (jobs !== null) {
    expect(op.output).toMatchObject({
      jobs: { length: number(jobs[1]) },
      leases: { length: number(jobs[2]) },
    });
  } else if (size !== null) {
    const times = list.filter((item) => JSON.stringify(item) === size[4]).length;
    expect([list.length, times]).toEqual([number(size[1]), size[2] === 'with' ? Number(size[3] ?? 1) : 0]);
  } else if (log !== null) {
    const messages = messagesOf(op, log[1]);
    const polled = messages.filter(([verb]) => verb === 'polled');
    const offsets = polled.flatMap(([, offset]) => offset ?? []);
    const range =
      offsets.length === 0 ? '' : ` at offsets ${Math.min(...offsets)} to ${Math.max(...offsets)}`;
    expect([
      ...messages.map(
        ([verb, at, value]) => `${verb} ${JSON.stringify(value)}${at === null ? '' : ` at offset ${at}`}`,
      ),
      messages.length === 0 ? 'no messages' : `polled ${polled.length} messages${range}`,
    ]).toEqual(expect.arrayContaining(log[2]!.split(', ').filter((part) => !part.endsWith('…'))));
  } else if (!/→ (total|[\d,]+ (changes?|keys?))|: read \d|^(write|remove) .*values?$/.test(text)) {
    // Everything else quotes the operation, so it may contain no number that the operation lacks.
    const numbers = (from: string) => from.replace(/\d*….*?( →|$)/g, '').match(/\d+/g) ?? [];
    expect(numbers(JSON.stringify([op.f, op.value, op.output]))).toEqual(
      expect.arrayContaining(numbers(text.replace(ITEM_COUNT, ''))),
    );
    for (const [, count] of text.matchAll(ITEM_COUNT))
      expect([op.value, op.output].flatMap(listLengthsIn)).toContain(number(count));
  }
}

function listLengthsIn(value: unknown): number[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...(Array.isArray(value) ? [value.length] : []), ...Object.values(value).flatMap(listLengthsIn)];
}
