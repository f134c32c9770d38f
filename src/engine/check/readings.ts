/**
 * Checks a file under each plausible reading: of its order, its outcomes, its keys, its model, its
 * level and its initial state. A verdict stands only if all readings give it.
 */

import { BadInputError } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../core/record.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { warning } from '../../core/warnings/warning.ts';
import { isRead } from '../../formats/vocabulary.ts';
import { excerpt } from '../../store/line-error.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import { adapted } from './adaptations.ts';
import { check } from './check-verdict.ts';
import {
  CHOICES_SHOWN_MAX,
  type CheckedReading,
  type Disagreement,
  disputed,
  leastBlaming,
  undecided,
  withoutNotes,
  withWarnings,
} from './checked-reading.ts';
import { type CheckerRequest, clientFs, NoTransactionsError, optionNamesOf } from './checker-selection.ts';
import { doubtsAbout } from './doubts.ts';
import { withLessEvidence } from './missing-evidence.ts';
import { ECHO_CHECKERS, mismatchAdvice, shapeMismatch } from './result-shapes.ts';
import { confirmed } from './stricter-checks.ts';
import { maySearchOrders } from './stricter-choices.ts';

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
  const all = withoutVacuous(await checkable(candidates, withoutNotes(context)));
  if (all.length === 0) return checked(candidates[0]!, context);
  const isUnconfirmed = all.some(({ subject, found }) => found.valid === true && subject.unconfirmed);
  const agree = !isUnconfirmed && all.every((each) => outcomeOf(each) === outcomeOf(all[0]!));
  // A witness of single statements would present uncommitted writes as completed.
  const joined = all.filter(({ subject }) => subject.statementFs);
  const { subject, found, choice } =
    agree && all[0]!.found.valid === false ? leastBlaming(joined.length > 0 ? joined : all) : all[0]!;
  const choices = [...new Set([choice, ...all.map((each) => each.choice)])];
  const shown = all.length > CHOICES_SHOWN_MAX ? [choices[0], `and ${all.length - 1} more`] : choices;
  const same =
    all.length === 1
      ? `the file is checked as with ${all[0]!.choice}`
      : `the file has ${all.length} readings with the same verdict: ${shown.join('; ')}`;
  const notes = agree ? [...subject.notes, same] : subject.notes;
  for (const note of [...notes, ...(agree && found.note !== undefined ? [found.note] : [])])
    context.observer.note(note);
  if (agree) {
    // An offered option may make a reading checkable that was left out, so it comes with this reading's own.
    const isPartial = found.alternatives !== undefined && all.length < candidates.length;
    const offered = isPartial ? { alternatives: choicesOf({ subject, found, choice }) } : {};
    return { subject: { ...subject, notes }, found: { ...found, ...offered } };
  }
  const open = disagreement(all);
  const isOffered = open.verdicts.some(({ valid }) => valid === true);
  const suggested = isOffered ? [] : await validSuggestion(subjects, request, withoutNotes(context));
  const verdicts = [...suggested, ...open.verdicts];
  return { subject, found: disputed({ faults: found.faults }, { ...open, verdicts }) };
}

/** The verdicts that a reading has, each with all the options that select it. */
function choicesOf({ found, choice }: CheckedReading & Pick<Candidate, 'choice'>): Disagreement['verdicts'] {
  return (found.alternatives ?? [{ valid: found.valid, choice: '' }]).map((each) => ({
    valid: each.valid,
    choice: `${choice} ${each.choice}`.trim(),
  }));
}

/** The first of the options in the hints under which the file is valid, if there is one. */
async function validSuggestion(
  subjects: readonly LoadedHistory[],
  request: CheckerRequest,
  context: Context,
): Promise<Disagreement['verdicts']> {
  const [suggested = []] = subjects.map((each) => each.suggested ?? []).sort((a, b) => b.length - a.length);
  for (const readings of suggested) {
    const others = readings().flatMap((each) => candidatesOf(each, request));
    const valid = (await checkable(others, context)).flatMap(choicesOf).find((each) => each.valid === true);
    if (valid !== undefined) return [valid];
  }
  return [];
}

/** Times that order nothing do not excuse an anomaly that the order of each client's own calls shows. */
function withoutVacuous<Reading extends CheckedReading>(all: readonly Reading[]): readonly Reading[] {
  const untimed = all.filter(({ subject }) => !subject.realtime);
  if (untimed.length === 0 || untimed.some(({ found }) => found.valid !== false)) return all;
  return all.filter(({ subject, found }) => !(subject.unconfirmed && found.valid === true));
}

/** An option that decides one unknown reading is advice only if it decides the others in the same way. */
function outcomeOf({ found }: CheckedReading): string {
  return JSON.stringify([found.valid, found.alternatives]);
}

/** Lists the verdicts without the leading questions whose answers all give the same ones. */
function disagreement(all: readonly (CheckedReading & Candidate)[], depth = 0): Disagreement {
  const verdicts = (readings: typeof all, from: number) =>
    readings.flatMap((each) => {
      const skipped = (each.subject.answers ?? []).slice(0, from).map(({ flags }) => flags);
      return choicesOf({ ...each, choice: each.choice.slice(skipped.join(' ').length) });
    });
  const answer = ({ subject }: Candidate) => subject.answers?.[depth]?.flags;
  const groups = [...new Set(all.map(answer))].map((flags) => all.filter((each) => answer(each) === flags));
  const outcomes = new Set(groups.map((group) => JSON.stringify(verdicts(group, depth + 1))));
  const isOpen = all[0]!.subject.unconfirmed === all[0]!.subject.answers?.[depth]?.question;
  if (groups.length > 1 && outcomes.size === 1 && !isOpen) return disagreement(groups[0]!, depth + 1);
  const question =
    all[0]!.subject.answers?.[depth]?.question ?? 'pass the option that describes your history';
  // If one answer alone leaves all the verdicts possible, a later question decides between them.
  const verdictCount = (readings: typeof all) =>
    new Set(verdicts(readings, 0).map(({ valid }) => valid)).size;
  const hasLater = all[0]!.subject.answers?.[depth + 1] !== undefined;
  const isLater = hasLater && !all[0]!.subject.unconfirmed && verdictCount(groups[0]!) === verdictCount(all);
  const hint = isLater ? disagreement(groups[0]!, depth + 1).hint : question;
  // A reading that finds a use for more of the file's fields is more likely, so it is offered first.
  const omissions = ({ subject }: Candidate): number =>
    (subject.answers ?? []).filter(({ flags }) => flags.startsWith('--ignore-fields')).length;
  const ranked = all.toSorted((a, b) => omissions(a) - omissions(b));
  return { about: 'how the file is read', verdicts: verdicts(ranked, depth), hint };
}

/** Checks the candidates. A reading that no checker can interpret is not plausible, and is left out. */
async function checkable(
  candidates: readonly Candidate[],
  context: Context,
): Promise<(CheckedReading & Candidate)[]> {
  const all: (CheckedReading & Candidate)[] = [];
  const strict = candidates.filter(({ subject }) => !subject.isRelaxed);
  for (const candidate of new Set([...strict, ...candidates])) {
    const { isRelaxed } = candidate.subject;
    if (isRelaxed && all.length >= strict.length && all.every(({ found }) => found.valid === true)) break;
    try {
      all.push(await checkedOrSearched(candidate, context));
    } catch (thrown) {
      if (thrown instanceof NoTransactionsError) continue;
      if (!(thrown instanceof BadInputError) || thrown.code !== 'no-checker') throw thrown;
      // That nothing can be checked under fewer assumptions is no evidence for those assumptions.
      if (isRelaxed && all.length > 0)
        all.push({ ...candidate, found: undecided({ faults: [] }, thrown.message, '') });
    }
  }
  return all;
}

/**
 * A column that groups a few rows by chance may leave the checkers of transactions nothing to check. Such a
 * reading does not contradict a valid one if a search finds a serial order.
 */
async function checkedOrSearched(
  candidate: Candidate,
  context: Context,
): Promise<CheckedReading & Candidate> {
  const own = { ...candidate, ...(await checked(candidate, context)) };
  if (own.found.valid !== 'unknown' || !maySearchOrders(own, candidate.request)) return own;
  const request = { ...candidate.request, model: 'multi-register' };
  const other = { ...candidate, request, choice: `${candidate.choice} --model multi-register`.trim() };
  const searched = await checked(other, context);
  return searched.found.valid === true ? { ...other, ...searched } : own;
}

/** A reading that is not valid stays so only if no answer to a deferred question explains the file. */
async function checked(candidate: Candidate, context: Context): Promise<CheckedReading> {
  const { runs, deferred = [] } = candidate.subject;
  let own = await (runs === undefined
    ? checkedHistory(candidate, context)
    : checkedRuns(candidate, runs, context));
  const flags = [...new Set(deferred.map((each) => each.flags))].join(' ');
  for (const { question, readings } of own.found.valid === true ? [] : deferred) {
    const candidates = readings().map((subject) => ({ ...candidate, subject, choice: subject.choice ?? '' }));
    const others = await checkable(candidates, withoutNotes(context));
    const valid = others.flatMap(choicesOf).find((each) => each.valid === true);
    const isOpen =
      own.found.valid === false && others.some(({ subject }) => subject.unconfirmed === question);
    if (valid !== undefined || isOpen) {
      const verdicts = valid ? [valid, ...choicesOf({ ...own, choice: flags })] : others.flatMap(choicesOf);
      return {
        ...own,
        found: disputed(own.found, { about: 'how the file is read', verdicts, hint: question }),
      };
    }
    const invalid = others.filter(({ found }) => found.valid === false);
    if (invalid.length === 0 || own.found.valid !== false) continue;
    const best = leastBlaming([{ ...candidate, ...own }, ...invalid]);
    if (!invalid.includes(best)) continue;
    const run = best.extent === undefined ? '' : ` for run ${excerpt(best.extent.id)}`;
    const hint = `${question}; the history is invalid with ${best.choice} too, as shown${run}`;
    // The options of this reading stay the same; only its witness comes from the other.
    const subject = { ...best.subject, answers: candidate.subject.answers };
    own = { subject, found: { ...best.found, hint }, ...(best.extent && { extent: best.extent }) };
  }
  return own;
}

/**
 * Checks each run of a file on its own. The result is that of the first invalid run, or else of the first
 * unknown one.
 */
async function checkedRuns(
  candidate: Candidate,
  runs: ReadonlyMap<string, LoadedHistory>,
  context: Context,
): Promise<CheckedReading> {
  const all: CheckedReading[] = [];
  const total = [...runs.values()].reduce((sum, { history }) => sum + history.length, 0);
  let before = 0;
  for (const [id, run] of runs) {
    const own = { ...candidate, subject: { ...candidate.subject, ...run, choice: candidate.choice } };
    const reading = await checkedHistory(own, withoutNotes(context));
    const note = `the file has ${runs.size} runs, which are checked separately; the details are those of run ${excerpt(id)}`;
    const subject = { ...reading.subject, notes: [...reading.subject.notes, note] };
    all.push({ ...reading, subject, extent: { id, before, total } });
    if (reading.found.valid === false) break;
    before += run.history.length;
  }
  const withVerdict = (valid: Verdict) => all.find(({ found }) => found.valid === valid);
  const shown = withVerdict(false) ?? withVerdict('unknown') ?? all[0]!;
  for (const note of shown.subject.notes.concat(shown.found.note ?? [])) context.observer.note(note);
  // One invalid run decides the file, but options that make it valid must have been tried on all runs.
  const { alternatives = [], ...found } = shown.found;
  const tried = alternatives.filter(
    ({ valid, choice }) =>
      valid === false ||
      all.every((run) => run.found.alternatives?.some((its) => its.choice === choice && its.valid === valid)),
  );
  return { ...shown, found: tried.length > 0 ? { ...found, alternatives: tried } : found };
}

async function checkedHistory(candidate: Candidate, context: Context): Promise<CheckedReading> {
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
  const isUnwritten = found.results[0]?.checker === 'linearizable' && clientFs(subject.history).every(isRead);
  if (found.valid && isUnwritten) reading.found = withWarnings(found, [warning('only-reads')]);
  if (found.valid) return confirmed(reading, request, withoutNotes(context));
  // An option that the adaptation has applied to the history has still been decided by the user.
  const decided = await withoutDoubts(
    reading,
    { ...request, checkerOptions: candidate.request.checkerOptions },
    withoutNotes(context),
  );
  if (decided.found.valid !== false) return decided;
  if (subject.isLossy) {
    const reason = `the history is invalid with ${candidate.choice}, but its last line was cut off`;
    return {
      subject,
      found: undecided(found, reason, 'that line may be an update that other operations saw'),
    };
  }
  // Reads and writes that were restated as transactions have their own shapes only in the file.
  const mismatch = subject.isOfSessions
    ? shapeMismatch(candidate.subject)
    : found.results.every(({ checker }) => ECHO_CHECKERS.includes(checker)) && shapeMismatch(subject);
  if (mismatch) return { subject, found: undecided(found, ...mismatchAdvice(subject, mismatch)) };
  return withNilReadsHint(decided, request, withoutNotes(context));
}

/**
 * Knossos takes a read of nil for one without a result, so it accepts some of Jepsen's histories that are
 * invalid here.
 */
async function withNilReadsHint(
  invalid: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const { subject, found } = invalid;
  const { history, format } = subject;
  const isNilRead = (index: number) =>
    history.fAt(index) === 'read' && history.valueAt(Math.max(index, history.pairOf(index))) === null;
  const isOpen =
    found.isInvalidRegister && found.hint === undefined && !optionNamesOf(request).includes('nilReads');
  if (!isOpen || (format !== 'edn' && format !== 'jepsen-log')) return invalid;
  if (!found.results.every(({ anomalies }) => anomalies.every(({ ops }) => ops.some(isNilRead))))
    return invalid;
  const checkerOptions = { ...request.checkerOptions, 'linearizable.nilReads': 'unknown' };
  if ((await check(subject, { ...request, checkerOptions }, context)).valid !== true) return invalid;
  const hint =
    'if a read of nil says nothing about the register, as in Knossos, the history is linearizable (-o nilReads=unknown)';
  return { subject, found: { ...found, hint } };
}

/**
 * An invalid history stays invalid only if it is so without the defaults that its operations put in doubt.
 */
async function withoutDoubts(
  invalid: CheckedReading,
  given: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const { subject, found } = invalid;
  for (const { about, request, choices, evidence, hint = evidence } of doubtsAbout(invalid, given)) {
    const restated = await adapted(subject, request, context.catalog);
    let other = {
      subject: restated.subject,
      found: await check(restated.subject, restated.request, context),
    };
    // Another promise is plausible only if the history keeps it.
    if (about === 'what is checked' && other.found.valid !== true) continue;
    if (other.found.valid === true) other = await confirmed(other, restated.request, context);
    if (other.found.valid === false) {
      const shown = `${evidence}; the history is invalid with ${choices[1]} too, as shown`;
      return { subject: other.subject, found: { ...found, ...other.found, hint: shown } };
    }
    const verdicts = [
      { valid: false, choice: choices[0] },
      { valid: other.found.valid, choice: choices[1] },
    ];
    return { subject, found: disputed(found, { about, verdicts, hint }) };
  }
  return invalid;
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
