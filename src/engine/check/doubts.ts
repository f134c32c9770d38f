/**
 * A file does not say how its system started, or what the system promises. Where the operations suggest that
 * a default does not hold, an invalid verdict stands only if the history is also invalid without that
 * default.
 */
import { quoted } from '../../core/escaping/shell-word.ts';
import { parseCheckerOption } from '../../core/verdict/checker.ts';
import { isPlaceholder } from '../../formats/vocabulary.ts';
import type { LoadedHistory } from '../history-source.ts';
import type { CheckedReading, Doubt } from './checked-reading.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { hasEvent } from './client-events.ts';
import { counterStart, sparseSequence } from './counter-doubts.ts';
import { canDecrease, unmarkedFinalReadsFrom } from './final-reads.ts';
import { plausibleInit } from './initial-registers.ts';
import { firstUnwritten, unwrittenValues } from './initial-value.ts';
import { asRegisters, isPlainStore } from './key-value.ts';
import { quotedNumber } from './quoted-numbers.ts';

type Rule = (reading: CheckedReading, request: CheckerRequest) => Doubt | undefined;

const RULES: readonly Rule[] = [
  ({ subject, found }, request) =>
    found.isInvalidRegister ? registerDefaults(subject, request, found.hint) : undefined,
  staleZero,
  eventualCounter,
  sparseSequence,
  counterStart,
  filledStore,
  balances,
  initialRegisters,
];

export function doubtsAbout(invalid: CheckedReading, request: CheckerRequest): Doubt[] {
  return RULES.flatMap((rule) => rule(invalid, request) ?? []);
}

/** By default, registers start as null, and 5 differs from "5". */
function registerDefaults(
  subject: LoadedHistory,
  request: CheckerRequest,
  initHint?: string,
): Doubt | undefined {
  const { history } = subject;
  const given = optionNamesOf(request);
  const evidence = new Map<string, string>();
  const pair = given.includes('numbersAsText') ? undefined : quotedNumber(history);
  if (pair !== undefined) evidence.set('numbersAsText', pair);
  const values = given.includes('init') || given.includes('anyInit') ? [] : unwrittenValues(history);
  // A check with one initial value is much cheaper than the search that `anyInit` needs.
  const isSingle = values.length === 1 && pair === undefined && !isPlaceholder(values[0]);
  if (isSingle && parseCheckerOption('init', String(values[0])).value === values[0])
    return initialValueDoubt(values[0], request);
  if (values.length > 0)
    evidence.set(
      'anyInit',
      `no read returns null, and early ones return values that were not written, such as ${JSON.stringify(values[0])}`,
    );
  if (evidence.size === 0) return undefined;
  const names = [...evidence.keys()];
  const choice = (value: boolean) => `-o ${names.map((name) => `${name}=${value}`)}`;
  const options = Object.fromEntries(names.map((name) => [`linearizable.${name}`, 'true']));
  return {
    about: 'how the file is read',
    request: { ...request, checkerOptions: { ...request.checkerOptions, ...options } },
    choices: [choice(false), choice(true)],
    evidence: [...evidence.values()].join('; '),
    hint: pair === undefined ? initHint : undefined,
  };
}

function initialValueDoubt(value: unknown, request: CheckerRequest): Doubt {
  return {
    about: 'how the registers start',
    request: {
      ...request,
      checkerOptions: { ...request.checkerOptions, 'linearizable.init': String(value) },
    },
    choices: ['-o anyInit=false', `-o ${quoted(`init=${value}`)}`],
    evidence: `no read returns null, and ${JSON.stringify(value)} is read without having been written`,
  };
}

/** A late read of a 0 that nobody wrote is better explained as a stale read of the initial value. */
function staleZero(
  { subject: { history }, found }: CheckedReading,
  request: CheckerRequest,
): Doubt | undefined {
  const isGiven = optionNamesOf(request).some((name) => name === 'init' || name === 'anyInit');
  if (!found.isInvalidRegister || isGiven || firstUnwritten(history) !== 0) return undefined;
  if (hasEvent(history, ({ type, f, value }) => type === 'ok' && f === 'read' && value === null))
    return undefined;
  return initialValueDoubt(0, request);
}

/** The model `kv` starts empty. If early reads put that in doubt, the keys are checked as registers. */
function filledStore({ subject }: CheckedReading, request: CheckerRequest): Doubt | undefined {
  const isGuessed = (request.model ?? request.checkers ?? request.checkerOptions) === undefined;
  if (!isGuessed || !isPlainStore(subject.history)) return undefined;
  const doubt = registerDefaults(asRegisters(subject), { model: 'register' });
  return doubt && optionNamesOf(doubt.request).some((name) => name !== 'numbersAsText') ? doubt : undefined;
}

/** A counter with stale reads may promise only that its final reads are right. */
function eventualCounter({ subject, found }: CheckedReading, request: CheckerRequest): Doubt | undefined {
  const counter = found.results.find(({ checker }) => checker === 'counter');
  const isGuessed = (request.checkers ?? request.checkerOptions ?? subject.finalReadsFrom) === undefined;
  if (!isGuessed || counter?.valid !== false) return undefined;
  // A stale read of a counter that only grows is never too high.
  if (counter.anomalies.some(({ type }) => type === 'read-too-high') && !canDecrease(subject.history))
    return undefined;
  const from = unmarkedFinalReadsFrom(subject.history);
  if (from === undefined) return undefined;
  return {
    about: 'what is checked',
    request: { checkerOptions: { fromIndex: String(from) } },
    choices: ['-o fromIndex=0', `-o fromIndex=${from}`],
    evidence: `the last reads are right, so the history is valid if the counter is only eventually consistent; ${found.reasons[0]}`,
  };
}

/** Without any update, maps that go backwards as counters may instead be the balances of a correct bank. */
function balances({ subject, found }: CheckedReading, request: CheckerRequest): Doubt | undefined {
  const isGuessed =
    request.checkers === undefined && found.results.some(({ checker }) => checker === 'monotonic');
  if (!isGuessed || clientFs(subject.history).some((f) => f !== 'read')) return undefined;
  return {
    about: 'what is checked',
    request: { checkers: ['bank'] },
    choices: ['--checker monotonic', '--checker bank'],
    evidence: 'the history has only reads, so its numbers may be balances or counters that only grow',
  };
}

/** The reads of transactions may show that their registers did not start empty. */
function initialRegisters({ subject, found }: CheckedReading, request: CheckerRequest): Doubt | undefined {
  const init = optionNamesOf(request).includes('init')
    ? undefined
    : plausibleInit(subject.history, found.choices ?? []);
  if (init === undefined) return undefined;
  return {
    about: 'how the registers start',
    request: { ...request, checkerOptions: { ...request.checkerOptions, init } },
    choices: ['-o init=null', `-o ${quoted(`init=${init}`)}`],
    evidence: 'no read returns null, and some return values that had not been written',
  };
}
