/** Checks each statement of a witness view against the history and the faults of the run. */
import { expect } from 'vitest';
import type { Anomaly, FaultRecord } from '../../src/index.ts';
import type { Witness } from '../html/views/witness.ts';
import { effectsOf, expectTruePicture, messagesOf, replicaValue } from './picture-oracles.ts';
import { isTime, type PlainOp, type PlainOps } from './plain-ops.ts';

export interface Facts {
  readonly anomaly: Anomaly;
  readonly ops: PlainOps;
  readonly faults: readonly FaultRecord[];
}

/** Throws at the first false statement. Returns the names of the picture oracles that it used. */
export function expectTrueWitness(witness: Witness, facts: Facts): string[] {
  expectTrueRows(witness, facts);
  expectTrueFaults(witness, facts);
  for (const sentence of [witness.message, ...witness.steps]) expectTrueSentence(sentence, facts.ops);
  return witness.pictures.map((picture) => expectTruePicture(picture, facts.anomaly, facts.ops));
}

function expectTrueRows({ rows, hiddenRowCount }: Witness, { anomaly, ops }: Facts): void {
  expect(rows.length + hiddenRowCount).toBe(new Set(anomaly.ops).size);
  for (const row of rows) {
    const op = ops.at(row.index);
    expect(anomaly.ops).toContain(op.index);
    expect([row.process, row.node, row.outcome]).toEqual([String(op.process), op.node ?? null, op.outcome]);
    expect(isTime(row.at, op.fromS), row.at).toBe(true);
    expect(row.otherKey ?? anomaly.key?.toString()).toBe(op.key?.toString() ?? anomaly.key?.toString());
    expectTrueSummary(row.text, op);
    if (row.label !== null)
      expect(anomaly.steps).toContainEqual(
        expect.stringMatching(`^${row.label} is .*operation ${op.index}\\b`),
      );
    // One bar ends before another starts exactly if the operation did.
    for (const other of rows)
      expect(row.x + row.width < other.x).toBe(op.outcome !== 'info' && op.end < other.index);
  }
}

/** What the text of an operation claims about its argument and result. */
function expectTrueSummary(text: string, op: PlainOp): void {
  const list = replicaValue(op) as unknown[];
  const number = (digits: string | undefined) => Number(digits!.replaceAll(',', ''));
  const size = /→ ([\d,]+) elements(?:, (with|without) (\S+)(?: (\d+) times)?)?$/.exec(text);
  const ledger = /→ a ledger of length ([\d,]+)(?:, with (\d+) effects? of (.*))?$/.exec(text);
  const log = /^\w+, key (\S+): (?!read )(.*)$/.exec(text);
  const jobs = /^ledger → ([\d,]+) jobs?, ([\d,]+) leases?$/.exec(text);
  if (jobs !== null) {
    expect(op.output).toMatchObject({
      jobs: { length: number(jobs[1]) },
      leases: { length: number(jobs[2]) },
    });
  } else if (size !== null) {
    const times = list.filter((item) => JSON.stringify(item) === size[3]).length;
    expect([list.length, times]).toEqual([number(size[1]), size[2] === 'with' ? Number(size[4] ?? 1) : 0]);
  } else if (ledger !== null) {
    const times = effectsOf(list).filter((id) => JSON.stringify(id) === ledger[3]).length;
    expect([list.length, times]).toEqual([number(ledger[1]), Number(ledger[2] ?? 0)]);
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
  } else if (!/→ (total|[\d,]+ (changes|keys))|: read \d|^(write|remove) .*values?$/.test(text)) {
    // Everything else quotes the operation, so it may contain no number that the operation lacks.
    const numbers = (from: string) => from.replace(/\d*….*?( →|$)/g, '').match(/\d+/g) ?? [];
    expect(numbers(JSON.stringify([op.f, op.value, op.output]))).toEqual(
      expect.arrayContaining(numbers(text)),
    );
  }
}

function expectTrueFaults({ faults: texts, period, nodeEnd }: Witness, { faults }: Facts): void {
  if (period === null || nodeEnd !== null) return;
  const [fromMs, untilMs] = period.match(/[\d.]+/g)!.map((seconds) => 1000 * Number(seconds)) as [
    number,
    number,
  ];
  const during = (slackMs: number) =>
    faults.filter(
      (fault) => fault.atMs <= untilMs + slackMs && (fault.untilMs ?? Infinity) >= fromMs - slackMs,
    );
  const others = Number(/^(\d+) other/.exec(texts.at(-1) ?? '')?.[1] ?? 0);
  const listed = others === 0 ? texts : texts.slice(0, -1);
  // The period is rounded to milliseconds.
  expect(listed.length + others).toBeGreaterThanOrEqual(during(-0.51).length);
  expect(listed.length + others).toBeLessThanOrEqual(during(0.51).length);
  for (const text of listed) {
    const [, nemesis, from, healed] = /^(\S+) .*?from ([\d.]+) s, (?:healed at ([\d.]+)|never)/.exec(text)!;
    const matches = (fault: FaultRecord) =>
      fault.nemesis === nemesis &&
      isTime(from!, fault.atMs / 1000) &&
      (fault.untilMs === null ? healed === undefined : isTime(healed!, fault.untilMs / 1000));
    expect(during(0.51).some(matches), text).toBe(true);
  }
}

/** The operations, processes and times that a checker's sentence names. */
function expectTrueSentence(sentence: string, ops: PlainOps): void {
  const each = (pattern: RegExp) =>
    [...sentence.matchAll(pattern)].map((match) => match.slice(1) as string[]);
  for (const [index] of each(/\boperation (\d+)\b(?!…)/gi)) ops.at(index!);
  // A read-only transaction may be called a read.
  for (const [process, f, index] of each(/process (\d+)'s ([\w-]+), operation (\d+),/gi))
    expect([ops.at(index!).process, ops.at(index!).f], sentence).toEqual([
      Number(process),
      expect.toBeOneOf([f, 'txn']),
    ]);
  for (const [index, process] of each(/operation (\d+) of process (\d+)/gi))
    expect(ops.at(index!).process, sentence).toBe(Number(process));
  const timed =
    /operation (\d+)(?:, (?:(?!operation)[^.;])*?,|,)? (began|completed|succeeded) (?:only )?at ([\d.]+) s/gi;
  for (const [index, verb, time] of each(timed))
    expect(isTime(time!, verb === 'began' ? ops.at(index!).fromS : ops.at(index!).toS), sentence).toBe(true);
  for (const [process, from, to] of each(
    /^process (\d+)'s .* began at ([\d.]+) s and completed at ([\d.]+) s/gi,
  ))
    expect(
      ops.all.some((op) => op.process === Number(process) && isTime(from!, op.fromS) && isTime(to!, op.toS)),
      sentence,
    ).toBe(true);
}
