/**
 * Checks the operations, processes, values and times that the sentences of a checker name, and their grammar.
 */
import { expect } from 'vitest';
import { contains, parsed } from './claims/claim.ts';
import { microsOf } from './claims/transactions.ts';
import { isTime, type PlainOp, type PlainOps } from './plain-ops.ts';

/** Finds an operation by its index, or by a label such as `T1`. */
type Find = (name: string) => PlainOp;
type Rule = readonly [pattern: RegExp, holds: (find: Find, groups: string[], ops: PlainOps) => boolean];

const VALUE = String.raw`(-?\d+(?:\.\d+)?|null|"[^"]*"|\[[\d ,]*\])(?![\w…]| =)`;
const AT_REPLICA = String.raw`,?(?: at replica \S+)?`;
const MICRO_FS: Readonly<Record<string, string>> = {
  wrote: 'w',
  appended: 'append',
  inserted: 'i',
  deleted: 'd',
};

/** Transactions print lists without commas. */
const toValue = (text: string) => parsed(text.replaceAll(/(?<=\d) (?=\d)/g, ','));

function hasMicro(op: PlainOp, verb: string, key: string | undefined, value: string): boolean {
  return microsOf(op).some(
    ([f, of, given]) =>
      (verb === 'read' ? f.startsWith('r') : f === MICRO_FS[verb]) &&
      (key === undefined || key === String(of)) &&
      (contains(given, toValue(value)) || (given === null && value === '[]')),
  );
}

const RULES: readonly Rule[] = [
  [/\boperation (\d+)\b(?!…)/gi, (find, [op]) => find(op!) !== undefined],
  // A read-only transaction may be called a read.
  [
    /process (\d+)'s ([\w-]+)(?:, | \()operation (\d+)/gi,
    (find, [process, f, op]) => find(op!).process === Number(process) && [f, 'txn'].includes(find(op!).f),
  ],
  [
    /process (\d+)'s ([\w-]+)(?: on (\S+))? \(op (\d+)\)/gi,
    (find, [process, f, node, op]) =>
      find(op!).process === Number(process) && [f, 'txn'].includes(find(op!).f) && find(op!).node === node,
  ],
  [/operation (\d+) of process (\d+)/gi, (find, [op, process]) => find(op!).process === Number(process)],
  [
    /operation (\d+)(?:, (?:(?!operation)[^.;])*?,|,)? (began|completed|succeeded) (?:only )?at ([\d.]+) s/gi,
    (find, [op, verb, time]) => isTime(time!, verb === 'began' ? find(op!).fromS : find(op!).toS),
  ],
  [
    /^process (\d+)'s .* began at ([\d.]+) s and completed at ([\d.]+) s/gi,
    (_, [process, from, to], ops) =>
      ops.all.some((op) => op.process === Number(process) && isTime(from!, op.fromS) && isTime(to!, op.toS)),
  ],
  [
    /(T\d+) had succeeded at ([\d.]+) s \(event \d+\), before (T\d+) began at ([\d.]+) s/g,
    (find, [a, end, b, start]) =>
      find(a!).end < find(b!).index && isTime(end!, find(a!).toS) && isTime(start!, find(b!).fromS),
  ],
  [
    /process (\d+) began (T\d+) after (T\d+)/gi,
    (find, [process, b, a]) =>
      [a, b].every((name) => find(name!).process === Number(process)) && find(a!).index < find(b!).index,
  ],
  [/(T\d+|operation \d+),? (?:which |had )?failed\b/gi, (find, [op]) => find(op!).outcome === 'fail'],
  [
    new RegExp(
      `(T\\d+) (read|wrote|appended|inserted|deleted) ${VALUE}(?: (?:of|to|into|from) key ([^\\s,:]+))?`,
      'g',
    ),
    (find, [op, verb, value, key]) => find(op!).f === 'insert' || hasMicro(find(op!), verb!, key, value!),
  ],
  [
    new RegExp(`(T\\d+) (read|wrote) (?:key )?(\\S+) = ${VALUE}`, 'g'),
    (find, [op, verb, key, value]) => hasMicro(find(op!), verb!, key, value!),
  ],
  [
    new RegExp(`(read|wrote) (?:key )?(\\S+) = ${VALUE}(?:, the initial state)? \\(operation (\\d+)\\)`, 'g'),
    (find, [verb, key, value, op]) => hasMicro(find(op!), verb!, key, value!),
  ],
  [
    new RegExp(
      `operation (\\d+)${AT_REPLICA} (?:had )?(?:returned|shows|showed|read|polled) ${VALUE}(?! \\+)`,
      'gi',
    ),
    (find, [op, value]) => contains([find(op!).output, find(op!).value], toValue(value!)),
  ],
  [
    new RegExp(
      `operation (\\d+)${AT_REPLICA} (?:had )?(?:added|wrote|written|submitted|sent|enqueued) ${VALUE}`,
      'gi',
    ),
    (find, [op, value]) => contains(find(op!).value, toValue(value!)),
  ],
  [
    new RegExp(`operation (\\d+)${AT_REPLICA} lacks ${VALUE}`, 'gi'),
    (find, [op, value]) =>
      ![Reflect.get(Object(find(op!).output), 'value') ?? find(op!).output].flat().includes(toValue(value!)),
  ],
  // The amounts of a counter's updates: `operations 5 (2) and 8 (-3)`.
  [
    /(?<=operations? |, |and )(\d+) \((-?\d+)\)/g,
    (find, [op, amount]) => Math.abs(Number(find(op!).value ?? 1)) === Math.abs(Number(amount)),
  ],
];

const NOUNS =
  'operations|messages|values|elements|members|volumes|permits|tokens|keys|changes|times|bytes|enqueues';
const UNGRAMMATICAL = new RegExp(
  `(?<![\\w.,-])1 (${NOUNS})\\b|was only [2-9]|operations \\d+ (are|were)|undefined|NaN|\\[object`,
);

export function expectGrammatical(text: string): void {
  expect(text).not.toMatch(UNGRAMMATICAL);
}

/** `labels` gives the operation of each label that the argument introduces. */
export function expectTrueSentence(
  sentence: string,
  ops: PlainOps,
  labels: ReadonlyMap<string, string>,
): void {
  expectGrammatical(sentence);
  const find: Find = (name) => ops.at(labels.get(name) ?? name.replace(/^operation /i, ''));
  // The rules about `operation 12` also apply to `process 3's read (op 12)`.
  const text = sentence.replaceAll(/\(op (\d+)\)/g, '$& operation $1,');
  for (const [pattern, holds] of RULES)
    for (const [clause, ...groups] of text.matchAll(pattern))
      if (!holds(find, groups, ops)) throw new Error(`"${clause}" is false, in: ${sentence}`);
}
