/** Checks the mismatch of an anomaly against the plain history, and that the pictures show what is named. */
import { expect } from 'vitest';
import type { Anomaly, MismatchSide } from '../../src/index.ts';
import type { Witness } from '../html/views/witness.ts';
import { contains, type Facts, isEqual } from './claims/claim.ts';
import { sidesOf } from './first-screen.ts';
import { expectTrueSentence } from './sentence-oracle.ts';

/** The checkers of data. Every anomaly of theirs has a mismatch. */
export const DATA_CHECKERS: readonly string[] = [
  ...['linearizable', 'set', 'set-full', 'counter', 'crdt', 'convergence', 'siblings', 'staleness', 'bank'],
  ...['causal', 'causal-reverse', 'sessions', 'read-atomic', 'read-committed', 'long-fork', 'monotonic'],
  ...['list-append', 'rw-register', 'predicate', 'queue', 'total-queue', 'unique-ids', 'list-order', 'echo'],
];

export function expectTrueMismatch(witness: Witness, { checker, anomaly, ops }: Facts): void {
  if (!DATA_CHECKERS.includes(checker)) return;
  const sides = sidesOf(anomaly);
  expect(sides, 'the mismatch').toBeDefined();
  expect(sides!.observed).not.toBe(sides!.expected);
  const { subject, expected, observed } = anomaly.mismatch!;
  expect(JSON.parse(JSON.stringify(anomaly.mismatch))).toEqual(anomaly.mismatch);
  expectTrueSentence(subject, ops, new Map());
  if (observed.kind === 'value') expect(allows(expected, observed.value), sides!.expected).toBe(false);
  const [op] = citedIn(subject, anomaly);
  if (subject.startsWith('the result of') && observed.kind === 'value' && observed.value !== 0)
    expect(contains(ops.at(op!).output ?? null, observed.value), sides!.observed).toBe(true);
  if (subject.startsWith('the result of') && observed.kind === 'elements') {
    const list = [Reflect.get(Object(ops.at(op!).output), 'value') ?? ops.at(op!).output].flat();
    for (const element of observed.present ?? []) expect(list).toContainEqual(element);
    for (const element of observed.absent ?? []) expect(list).not.toContainEqual(element);
    expect(list).toHaveLength(observed.size ?? list.length);
  }
  const drawn = drawnOps(witness);
  const named = citedIn([anomaly.message, subject, ...cycleTexts(witness)].join('\n'), anomaly);
  expect(
    named.filter((each) => !drawn.includes(each)),
    `not drawn: ${anomaly.message}; ${subject}`,
  ).toEqual([]);
}

function allows(side: MismatchSide, value: unknown): boolean {
  if (side.kind === 'range')
    return Number(value) >= (side.min ?? -Infinity) && Number(value) <= (side.max ?? Infinity);
  if (side.kind === 'one-of') return side.values.some((each) => isEqual(each, value));
  return side.kind === 'value' && isEqual(side.value, value);
}

/** The operations that a text names as `op 12`, `operation 12` or `T1`. */
function citedIn(text: string, { steps = [] }: Anomaly): number[] {
  return [...text.matchAll(/\bop(?:eration)? (\d+)|\bT\d+\b/g)].map(([label, op]) =>
    Number(op ?? /operation (\d+)/.exec(steps.find((step) => step.startsWith(`${label} is `))!)![1]),
  );
}

function cycleTexts({ pictures }: Witness): string[] {
  return pictures.flatMap(({ cycle }) => cycle.map(({ why }) => why));
}

function drawnOps({ swimlanes, pictures }: Witness): number[] {
  const boxes = swimlanes?.drawings[0]?.lanes.flatMap((lane) => lane.boxes) ?? [];
  const texts = pictures
    .filter(({ folded }) => !folded)
    .flatMap(({ rows, cycle }) => [...rows.flat().map(({ text }) => text), ...cycle.map(({ note }) => note)]);
  const listed = [...texts.join().matchAll(/\(op (\d+)/g)].map(([, op]) => Number(op));
  return [...boxes.flatMap(({ op }) => op ?? []), ...listed];
}
