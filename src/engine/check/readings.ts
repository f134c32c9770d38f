/**
 * Checks a file under each plausible reading: of its order, its outcomes, its keys, its model, its
 * level and its initial state. A verdict stands only if all readings give it.
 */
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../store/op-parser.ts';
import { verdictWord } from '../../text/format.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import { adapted } from './adaptations.ts';
import { type CheckVerdict, check } from './check-verdict.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { plausibleInit } from './initial-registers.ts';
import { doubtsAbout } from './register-doubts.ts';
import { stricterChoices } from './stricter-choices.ts';

export interface CheckedReading {
  readonly subject: LoadedHistory;
  readonly found: CheckVerdict;
}

interface Candidate {
  readonly subject: LoadedHistory;
  readonly request: CheckerRequest;
  /** The options that select it. */
  readonly choice: string;
}

/** A stricter check counts only if it finds an anomaly, so it gets a tenth of the usual budget. */
const STRICTER_STEPS_MAX = 2_000_000;

/** Returns the reading whose witnesses are shown, with the verdict of all. Throws `BadInputError`. */
export async function checkReadings(
  subjects: readonly LoadedHistory[],
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const candidates = subjects.flatMap((subject) => candidatesOf(subject, request));
  if (candidates.length === 1) return checked(candidates[0]!, context);
  const all = await checkable(candidates, withoutNotes(context));
  if (all.length === 0) return checked(candidates[0]!, context);
  const { subject, found } = all[0]!;
  const agree = all.every((each) => each.found.valid === found.valid);
  const same =
    all.length === 1
      ? `the file can be checked only as with ${all[0]!.choice}`
      : `the file has ${all.length} readings with the same verdict: ${all.map(({ choice }) => choice).join('; ')}`;
  const notes = agree ? [...subject.notes, same] : subject.notes;
  for (const note of [...notes, ...(agree && found.note !== undefined ? [found.note] : [])])
    context.observer.note(note);
  if (agree) return { subject: { ...subject, notes }, found };
  const verdicts = all.map((each) => `${verdictWord(each.found.valid)} with ${each.choice}`).join(', ');
  const reasons = [`the verdict depends on how the file is read: ${verdicts}`];
  const hint = subject.ambiguity?.message ?? 'pass the option that describes your history';
  return { subject, found: { valid: 'unknown', results: [], reasons, faults: found.faults, hint } };
}

/** Checks the candidates. A reading that no checker can interpret is not plausible, and is left out. */
async function checkable(
  candidates: readonly Candidate[],
  context: Context,
): Promise<(CheckedReading & Candidate)[]> {
  const all: (CheckedReading & Candidate)[] = [];
  for (const candidate of candidates) {
    try {
      all.push({ ...candidate, ...(await checked(candidate, context)) });
    } catch (thrown) {
      if (!(thrown instanceof BadInputError) || thrown.code !== 'no-checker') throw thrown;
    }
  }
  return all;
}

async function checked(candidate: Candidate, context: Context): Promise<CheckedReading> {
  const { subject, request } = await adapted(candidate.subject, candidate.request, context.catalog);
  const found = await check(subject, request, context);
  if (subject.keylessAt !== undefined && found.results.some(({ checker }) => checker === 'linearizable')) {
    const choice = 'give every operation its key, or check all as one object with --fields key=';
    const message = `${subject.keylessAt}: the operation has no key, but others have one; ${choice}`;
    throw new BadInputError('malformed-history', message);
  }
  const reading = { subject, found };
  if (subject.run !== undefined || found.valid === 'unknown') return reading;
  if (found.valid) return confirmed(reading, request, withoutNotes(context));
  if (found.isInvalidRegister) return reconsidered(reading, request, context);
  return (
    (await asBalances(reading, request, withoutNotes(context))) ??
    withOtherInit(reading, candidate, withoutNotes(context))
  );
}

function undecided(found: CheckVerdict, reason: string, hint: string): CheckVerdict {
  return { ...found, valid: 'unknown', results: [], reasons: [reason], hint };
}

/** A valid verdict stands only for a whole history, and only if no stricter check contradicts it. */
async function confirmed(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  if (subject.isExcerpt)
    return {
      subject,
      found: undecided(
        found,
        'the quoted operations show no anomaly, but they are only an excerpt',
        'check the whole history of the test',
      ),
    };
  const { choices = [] } = found;
  const warnings: string[] = [];
  for (const stricter of stricterChoices(subject, request, choices)) {
    const restated = await adapted(subject, stricter.request, context.catalog);
    const other = await check(restated.subject, restated.request, context, STRICTER_STEPS_MAX);
    if (!stricter.isSameLevel && other.results.some(({ stats }) => Number(stats?.unknownKeys) > 0))
      warnings.push(
        `a short search could not decide whether ${stricter.promise}; ${stricter.choice} searches for longer`,
      );
    if (other.valid !== false) continue;
    if (stricter.isSameLevel) {
      const hint = `the anomaly was found by a search of all orders, as with ${stricter.choice}`;
      return { subject: restated.subject, found: { ...other, hint } };
    }
    const verdicts = `VALID with --checker ${choices.map(({ checker }) => checker.name).join(',')}, INVALID with ${stricter.choice}`;
    const hint = `the history is invalid if ${stricter.promise}; ${other.reasons[0]}`;
    return { subject, found: undecided(found, `the verdict depends on what is checked: ${verdicts}`, hint) };
  }
  if (warnings.length === 0) return { subject, found };
  const first = found.results[0]!;
  const results = found.results.with(0, { ...first, warnings: [...(first.warnings ?? []), ...warnings] });
  return { subject, found: { ...found, results } };
}

/** Without any update, maps that go backwards as counters may instead be the balances of a correct bank. */
async function asBalances(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading | undefined> {
  const isGuessed =
    request.checkers === undefined && found.results.some(({ checker }) => checker === 'monotonic');
  if (!isGuessed || clientFs(subject.history).some((f) => f !== 'read')) return undefined;
  if ((await check(subject, { checkers: ['bank'] }, context)).valid !== true) return undefined;
  const reason =
    'the verdict depends on what is checked: VALID with --checker bank, INVALID with --checker monotonic';
  const hint = 'the history has only reads, so its numbers may be balances or counters that only grow';
  return { subject, found: undecided(found, reason, hint) };
}

/** Invalid transactions stay invalid only if they are so with the initial values that their reads suggest. */
async function withOtherInit(
  { subject, found }: CheckedReading,
  candidate: Candidate,
  context: Context,
): Promise<CheckedReading> {
  const { request } = candidate;
  const init = optionNamesOf(request).includes('init')
    ? undefined
    : plausibleInit(subject.history, found.choices ?? []);
  if (init === undefined) return { subject, found };
  const checkerOptions = { ...request.checkerOptions, init };
  const other = await checked({ ...candidate, request: { ...request, checkerOptions } }, context);
  const choice = `-o ${quoted(`init=${init}`)}`;
  const evidence = 'no read returns null, and some return values that had not been written';
  if (other.found.valid === false)
    return {
      ...other,
      found: { ...other.found, hint: `${evidence}; the history is invalid with ${choice} too, as shown` },
    };
  const verdicts = `INVALID with -o init=null, ${verdictWord(other.found.valid)} with ${choice}`;
  return {
    subject,
    found: undecided(found, `the verdict depends on how the registers start: ${verdicts}`, evidence),
  };
}

function withoutNotes(context: Context): Context {
  return { ...context, observer: { ...context.observer, note() {} } };
}

/** An invalid register stays invalid only if it is so without the defaults that its history puts in doubt. */
async function reconsidered(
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
  const verdicts = `INVALID with ${choiceOf(false)}, ${verdictWord(lenient.valid)} with ${choiceOf(true)}`;
  const isAboutInit = doubts.every(({ option }) => option === 'anyInit');
  const hint = (isAboutInit ? found.hint : undefined) ?? evidence;
  const reasons = [`the verdict depends on how the file is read: ${verdicts}`];
  return { subject, found: { ...found, valid: 'unknown', results: [], reasons, hint } };
}

function candidatesOf(subject: LoadedHistory, request: CheckerRequest): Candidate[] {
  const { choice = '' } = subject;
  const isOpen =
    subject.run === undefined &&
    request.model === undefined &&
    (request.checkers ?? ['linearizable']).includes('linearizable') &&
    !optionNamesOf(request).includes('model');
  if (!isOpen || !mayHoldDocuments(subject.history)) return [{ subject, request, choice }];
  return ['multi-register', 'register'].map((model) => ({
    subject,
    request: { ...request, model },
    choice: `${choice} --model ${model}`.trim(),
  }));
}

/**
 * Maps that are written and read may be documents in one register, or the contents of several registers. A
 * read that names the registers it wants rules out the first.
 */
function mayHoldDocuments(history: History): boolean {
  if (!history.fs.includes('write') || clientFs(history).some((f) => f !== 'read' && f !== 'write'))
    return false;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const value = history.valueAt(i);
    if (history.fAt(i) === 'write' ? !isRecord(value) : value !== null) return false;
  }
  return true;
}
