/**
 * Checks a file under each plausible reading: of its order, its outcomes, its keys, its model and its
 * initial state. A verdict stands only if all readings give it.
 */
import { BadInputError } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../store/op-parser.ts';
import { verdictWord } from '../../text/format.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import { type CheckVerdict, check } from './check-verdict.ts';
import { type CheckerRequest, clientFs } from './checker-selection.ts';
import { doubtsAbout } from './register-doubts.ts';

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

/** Returns the reading whose witnesses are shown, with the verdict of all. Throws `BadInputError`. */
export async function checkReadings(
  subjects: readonly LoadedHistory[],
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const candidates = subjects.flatMap((subject) => candidatesOf(subject, request));
  if (candidates.length === 1) return checked(candidates[0]!, context);
  const quiet = withoutNotes(context);
  const all: (CheckedReading & Candidate)[] = [];
  for (const candidate of candidates) all.push({ ...candidate, ...(await checked(candidate, quiet)) });
  const { subject, found } = all[0]!;
  const agree = all.every((each) => each.found.valid === found.valid);
  const same = `the file has ${all.length} readings with the same verdict: ${all.map(({ choice }) => choice).join('; ')}`;
  const notes = agree ? [...subject.notes, same] : subject.notes;
  for (const note of [...notes, ...(agree && found.note !== undefined ? [found.note] : [])])
    context.observer.note(note);
  if (agree) return { subject: { ...subject, notes }, found };
  const verdicts = all.map((each) => `${verdictWord(each.found.valid)} with ${each.choice}`).join(', ');
  const reasons = [`the verdict depends on how the file is read: ${verdicts}`];
  const hint = subject.ambiguity?.message ?? 'pass the option that describes your history';
  return { subject, found: { valid: 'unknown', results: [], reasons, faults: found.faults, hint } };
}

async function checked({ subject, request }: Candidate, context: Context): Promise<CheckedReading> {
  const found = await check(subject, request, context);
  if (subject.keylessAt !== undefined && found.results.some(({ checker }) => checker === 'linearizable')) {
    const choice = 'give every operation its key, or check all as one object with --fields key=';
    const message = `${subject.keylessAt}: the operation has no key, but others have one; ${choice}`;
    throw new BadInputError('malformed-history', message);
  }
  return reconsidered({ subject, found }, request, context);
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
  const doubts =
    subject.run === undefined && found.isInvalidRegister ? doubtsAbout(subject, optionNamesOf(request)) : [];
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

function optionNamesOf({ checkerOptions = {} }: CheckerRequest): string[] {
  return Object.keys(checkerOptions).map((name) => name.slice(name.indexOf('.') + 1));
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
