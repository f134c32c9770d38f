/**
 * Checks a file under each plausible reading: of its order, its outcomes, its keys, its model, its
 * level and its initial state. A verdict stands only if all readings give it.
 */
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../store/op-parser.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import { adapted } from './adaptations.ts';
import { check } from './check-verdict.ts';
import { type CheckedReading, disputed, withoutNotes } from './checked-reading.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { plausibleInit } from './initial-registers.ts';
import { confirmed } from './stricter-checks.ts';
import {
  asBalances,
  asEventualCounter,
  asFilledStore,
  reconsidered,
  withLessEvidence,
} from './weaker-checks.ts';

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
  const verdicts = all.map((each) => ({ valid: each.found.valid, choice: each.choice }));
  const hint = subject.ambiguity?.message ?? 'pass the option that describes your history';
  return {
    subject,
    found: disputed({ faults: found.faults }, { about: 'how the file is read', verdicts, hint }),
  };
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
  if (subject.run !== undefined) return reading;
  if (found.valid === 'unknown') return withLessEvidence(reading, request, withoutNotes(context));
  if (found.valid) return confirmed(reading, request, withoutNotes(context));
  if (found.isInvalidRegister) return reconsidered(reading, request, context);
  return (
    (await asEventualCounter(reading, request, withoutNotes(context))) ??
    (await asFilledStore(reading, request, context)) ??
    (await asBalances(reading, request, withoutNotes(context))) ??
    withOtherInit(reading, candidate, withoutNotes(context))
  );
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
  const verdicts = [
    { valid: false, choice: '-o init=null' },
    { valid: other.found.valid, choice },
  ];
  return { subject, found: disputed(found, { about: 'how the registers start', verdicts, hint: evidence }) };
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
