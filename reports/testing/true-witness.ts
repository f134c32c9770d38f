/** Checks each statement of a witness view against the history and the faults of the run. */
import { expect } from 'vitest';
import type { FaultRecord } from '../../src/index.ts';
import type { Witness } from '../html/views/witness.ts';
import { claimOf } from './claims/all.ts';
import { type Facts, subjectOf } from './claims/claim.ts';
import { effectsOf, expectTruePicture, messagesOf, replicaValue } from './picture-oracles.ts';
import { isTime, type PlainOp } from './plain-ops.ts';
import { expectGrammatical, expectTrueSentence } from './sentence-oracle.ts';

/** Throws at the first false statement. Returns the names of the picture oracles that it used. */
export function expectTrueWitness(witness: Witness, facts: Facts): string[] {
  const { checker, anomaly, ops } = facts;
  if (!claimOf(checker, witness.headline)(subjectOf(facts)))
    throw new Error(`"${witness.headline}: ${anomaly.message}" is false`);
  expectTrueRows(witness, facts);
  expectTrueFaults(witness, facts);
  const steps = anomaly.steps ?? [];
  const introductions = steps.map((step) => /^(T\d+) is .*?operation (\d+)/.exec(step));
  const labels = new Map(introductions.flatMap((match) => (match === null ? [] : [[match[1]!, match[2]!]])));
  for (const sentence of [anomaly.message, ...steps]) expectTrueSentence(sentence, ops, labels);
  for (const { text } of witness.rows) expectGrammatical(text);
  return witness.pictures.map((picture) => expectTruePicture(picture, anomaly, ops));
}

function expectTrueRows({ rows, hiddenRowCount, servedBy }: Witness, { anomaly, ops }: Facts): void {
  const nodes = new Set(anomaly.ops.flatMap((op) => ops.at(op).node ?? []));
  if (!servedBy.endsWith(' more')) expect(servedBy.split(', ').sort().join()).toBe([...nodes].sort().join());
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
  } else if (!/→ (total|[\d,]+ (changes?|keys?))|: read \d|^(write|remove) .*values?$/.test(text)) {
    // Everything else quotes the operation, so it may contain no number that the operation lacks.
    const numbers = (from: string) => from.replace(/\d*….*?( →|$)/g, '').match(/\d+/g) ?? [];
    expect(numbers(JSON.stringify([op.f, op.value, op.output]))).toEqual(
      expect.arrayContaining(numbers(text)),
    );
  }
}

function expectTrueFaults(witness: Witness, { faults, anomaly, ops }: Facts): void {
  const { faults: texts, period, earlierFault, nodeEnd } = witness;
  if (period === null || nodeEnd !== null) return;
  const [fromMs, untilMs = fromMs] = period.match(/[\d.]+/g)!.map((seconds) => 1000 * Number(seconds)) as [
    number,
    number?,
  ];
  // The period is rounded to milliseconds.
  const ROUNDING_MS = 0.51;
  const ends = anomaly.ops.map((op) => 1000 * (ops.at(op).toS ?? ops.at(op).fromS));
  if (ends.length > 0) expect(untilMs).toBeLessThanOrEqual(Math.max(...ends) + ROUNDING_MS);
  const during = (slackMs: number) =>
    faults.filter(
      (fault) => fault.atMs <= untilMs + slackMs && (fault.untilMs ?? Infinity) >= fromMs - slackMs,
    );
  const others = Number(/^(\d+) other/.exec(texts.at(-1) ?? '')?.[1] ?? 0);
  const listed = others === 0 ? texts : texts.slice(0, -1);
  expect(listed.length + others).toBeGreaterThanOrEqual(during(-ROUNDING_MS).length);
  expect(listed.length + others).toBeLessThanOrEqual(during(ROUNDING_MS).length);
  for (const text of listed)
    expect(
      during(ROUNDING_MS).some((fault) => describes(text, fault)),
      text,
    ).toBe(true);
  if (earlierFault === null) return;
  const healed = faults.filter((fault) => (fault.untilMs ?? Infinity) < fromMs + ROUNDING_MS);
  const lastMs = Math.max(...healed.map((fault) => fault.untilMs!).filter((ms) => ms < fromMs - ROUNDING_MS));
  expect(texts).toEqual([]);
  expect(healed.some((fault) => fault.untilMs! >= lastMs && describes(earlierFault, fault))).toBe(true);
}

function describes(text: string, { nemesis, nodes, atMs, untilMs, effectCount }: FaultRecord): boolean {
  const [, name, of = '', from, healed] =
    /^(\S+)(?: of (.*))? from ([\d.]+) s, (?:healed at ([\d.]+)|active at the end)/.exec(text)!;
  return (
    name === nemesis &&
    (of.split(', ').sort().join() === nodes.toSorted().join() || of.endsWith(' more')) &&
    isTime(from!, atMs / 1000) &&
    (untilMs === null ? healed === undefined : isTime(healed!, untilMs / 1000)) &&
    text.endsWith('(no proven effect)') === (effectCount === 0)
  );
}
