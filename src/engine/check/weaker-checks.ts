/** Checks a history that is not valid again, under a weaker promise that its operations make plausible. */
import type { Context } from '../context.ts';
import { check } from './check-verdict.ts';
import { type CheckedReading, disputed, withoutNotes } from './checked-reading.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { canDecrease, unmarkedFinalReadsFrom } from './final-reads.ts';
import { asRegisters, isPlainStore } from './key-value.ts';
import { doubtsAbout } from './register-doubts.ts';

/** A test of a log that ends without final polls leaves its last few messages unpolled. */
const UNPOLLED_RATIO_MAX = 0.05;

/** Without any update, maps that go backwards as counters may instead be the balances of a correct bank. */
export async function asBalances(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading | undefined> {
  const isGuessed =
    request.checkers === undefined && found.results.some(({ checker }) => checker === 'monotonic');
  if (!isGuessed || clientFs(subject.history).some((f) => f !== 'read')) return undefined;
  if ((await check(subject, { checkers: ['bank'] }, context)).valid !== true) return undefined;
  const verdicts = [
    { valid: true, choice: '--checker bank' },
    { valid: false, choice: '--checker monotonic' },
  ];
  const hint = 'the history has only reads, so its numbers may be balances or counters that only grow';
  return { subject, found: disputed(found, { about: 'what is checked', verdicts, hint }) };
}

/** An invalid register stays invalid only if it is so without the defaults that its history puts in doubt. */
export async function reconsidered(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const doubts = doubtsAbout(subject, optionNamesOf(request));
  if (doubts.length === 0) return { subject, found };
  const choiceOf = (value: boolean) => `-o ${doubts.map(({ option }) => `${option}=${value}`).join(',')}`;
  const options = Object.fromEntries(doubts.map(({ option }) => [`linearizable.${option}`, 'true']));
  const checkerOptions = { ...request.checkerOptions, ...options };
  const lenient = await check(subject, { ...request, checkerOptions }, withoutNotes(context));
  const evidence = doubts.map((doubt) => doubt.evidence).join('; ');
  if (lenient.valid === false) {
    const hint = `${evidence}; the history is invalid with ${choiceOf(true)} too, as shown`;
    return { subject, found: { ...found, results: lenient.results, reasons: lenient.reasons, hint } };
  }
  if (doubts.every(({ isSlight }) => isSlight)) return { subject, found };
  const verdicts = [
    { valid: false, choice: choiceOf(false) },
    { valid: lenient.valid, choice: choiceOf(true) },
  ];
  const isAboutInit = doubts.every(({ option }) => option === 'anyInit');
  const hint = (isAboutInit ? found.hint : undefined) ?? evidence;
  return { subject, found: disputed(found, { about: 'how the file is read', verdicts, hint }) };
}

/** The model `kv` starts empty. If early reads put that in doubt, the keys are checked as registers. */
export async function asFilledStore(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading | undefined> {
  const isGuessed = (request.model ?? request.checkers ?? request.checkerOptions) === undefined;
  if (!isGuessed || !isPlainStore(subject.history)) return undefined;
  const registers = asRegisters(subject);
  if (!doubtsAbout(registers, []).some(({ option, isSlight }) => option === 'anyInit' && !isSlight))
    return undefined;
  return reconsidered({ subject: registers, found }, { model: 'register' }, context);
}

/** A counter with stale reads may promise only that its final reads are right. */
export async function asEventualCounter(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading | undefined> {
  const counter = found.results.find(({ checker }) => checker === 'counter');
  const isGuessed = (request.checkers ?? request.checkerOptions ?? subject.finalReadsFrom) === undefined;
  if (!isGuessed || counter?.valid !== false) return undefined;
  // A stale read of a counter that only grows is never too high.
  if (counter.anomalies.some(({ type }) => type === 'read-too-high') && !canDecrease(subject.history))
    return undefined;
  const from = unmarkedFinalReadsFrom(subject.history);
  if (from === undefined) return undefined;
  const eventual = await check(subject, { checkerOptions: { fromIndex: String(from) } }, context);
  if (eventual.valid !== true) return undefined;
  const verdicts = [
    { valid: true, choice: `-o fromIndex=${from}` },
    { valid: false, choice: '-o fromIndex=0' },
  ];
  const hint = `the last reads are right, so the history is valid if the counter is only eventually consistent; ${found.reasons[0]}`;
  return { subject, found: disputed(found, { about: 'what is checked', verdicts, hint }) };
}

/** Decides an unknown verdict that only a few unpolled messages cause, or else names the option that does. */
export async function withLessEvidence(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const [result] = found.results;
  if (result === undefined || subject.isExcerpt || (request.checkers ?? request.checkerOptions) !== undefined)
    return { subject, found };
  if (result.checker === 'rw-register') {
    const hint =
      'rw-register needs unique writes, and committed transactions that read the keys that others write; ' +
      '--model multi-register decides without them, by a search for a serial order';
    return { subject, found: { ...found, hint } };
  }
  const { unsure, polled, acknowledged } = result.stats ?? {};
  if (result.checker !== 'log' || !unsure || !polled) return { subject, found };
  if (Number(unsure) <= UNPOLLED_RATIO_MAX * Number(acknowledged))
    return { subject, found: await check(subject, { checkerOptions: { allowUnpolled: 'true' } }, context) };
  const hint =
    'end the test by polling every key to its end, or pass -o allowUnpolled=true to check only the other messages';
  return { subject, found: { ...found, hint } };
}
