/** Checks each statement of a witness view against the history and the faults of the run. */
import { expect } from 'vitest';
import type { FaultRecord } from '../../src/index.ts';
import type { Witness } from '../html/views/witness.ts';
import { claimOf } from './claims/all.ts';
import { type Facts, subjectOf } from './claims/claim.ts';
import { expectTrueMessage } from './message-oracle.ts';
import { expectTrueMismatch } from './mismatch-oracle.ts';
import { expectTruePicture } from './picture-oracles.ts';
import { isTime } from './plain-ops.ts';
import { expectGrammatical, expectTrueSentence } from './sentence-oracle.ts';
import { checkCaption, expectTrueSwimlanes } from './swimlane-oracle.ts';
import { namesVictims } from './victims-oracle.ts';

/** Throws at the first false statement. Returns the names of the picture oracles that it used. */
export function expectTrueWitness(witness: Witness, facts: Facts): string[] {
  const { checker, anomaly, ops } = facts;
  if (!claimOf(checker, witness.headline)(subjectOf(facts)))
    throw new Error(`"${witness.headline}: ${anomaly.message}" is false`);
  expectTrueMessage(subjectOf(facts));
  expectTrueMismatch(witness, facts);
  expectTrueRows(witness, facts);
  expectSameOperations(witness, facts);
  expectTrueFaults(witness, facts);
  expectTrueSwimlanes(witness, subjectOf(facts));
  const steps = anomaly.steps ?? [];
  const introductions = steps.map((step) => /^(T\d+) is .*?operation (\d+)/.exec(step));
  const labels = new Map(introductions.flatMap((match) => (match === null ? [] : [[match[1]!, match[2]!]])));
  for (const sentence of [anomaly.message, ...steps]) expectTrueSentence(sentence, ops, labels);
  for (const { text } of witness.rows) expectGrammatical(text);
  return witness.pictures.map((picture) => expectTruePicture(picture, anomaly, ops));
}

/** The table has each operation that the picture or a text names, and the picture counts those it lacks. */
function expectSameOperations(witness: Witness, { anomaly, ops }: Facts): void {
  const { table, hiddenRowCount, operations, swimlanes, servedBy } = witness;
  const listed = table.map(({ index }) => index);
  const total = listed.length + hiddenRowCount;
  expect(Number.parseInt(operations.replaceAll(',', ''), 10)).toBe(total);
  const drawn = swimlanes?.drawings[0]?.lanes.flatMap(({ boxes }) => boxes.flatMap(({ op }) => op ?? []));
  expect(listed).toEqual(expect.arrayContaining(drawn ?? []));
  const omitted = /omits ([\d,]+) other op/.exec(swimlanes?.notes.join() ?? '')?.[1] ?? '0';
  if (drawn !== undefined) expect(drawn.length + Number(omitted.replaceAll(',', ''))).toBe(total);
  if (hiddenRowCount > 0) return;
  const { message, mismatch, steps = [] } = anomaly;
  const text = [message, mismatch?.subject, mismatch?.reason, ...steps].join('\n');
  const cited = [...text.matchAll(/\bop(?:eration)? (\d+)\b(?!…)/gi)].map(([, op]) => Number(op));
  expect(listed, text).toEqual(expect.arrayContaining([...anomaly.ops, ...cited]));
  const nodes = new Set(listed.flatMap((op) => ops.at(op).node ?? []));
  if (!servedBy.endsWith(' more')) expect(servedBy.split(', ').sort().join()).toBe([...nodes].sort().join());
}

function expectTrueRows({ rows }: Witness, { anomaly, ops }: Facts): void {
  for (const row of rows) {
    const op = ops.at(row.index);
    expect(anomaly.ops).toContain(op.index);
    expect([row.process, row.node, row.outcome]).toEqual([String(op.process), op.node ?? null, op.outcome]);
    expect(isTime(row.at, op.fromS), row.at).toBe(true);
    expect(row.otherKey ?? anomaly.key?.toString()).toBe(op.key?.toString() ?? anomaly.key?.toString());
    checkCaption(row.text, op);
    if (row.label !== null)
      expect(anomaly.steps).toContainEqual(
        expect.stringMatching(`^${row.label} is .*operation ${op.index}\\b`),
      );
    // One bar ends before another starts exactly if the operation did.
    for (const other of rows)
      expect(row.x + row.width < other.x).toBe(op.outcome !== 'info' && op.end < other.index);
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

function describes(text: string, fault: FaultRecord): boolean {
  const { nemesis, atMs, untilMs, effectCount } = fault;
  const [, name, of = '', from, healed] =
    /^(\S+)(?: of (.*))? from ([\d.]+) s, (?:healed at ([\d.]+)|active at the end)/.exec(text)!;
  return (
    name === nemesis &&
    namesVictims(of, fault) &&
    isTime(from!, atMs / 1000) &&
    (untilMs === null ? healed === undefined : isTime(healed!, untilMs / 1000)) &&
    text.endsWith('(no proven effect)') === (effectCount === 0)
  );
}
