/**
 * Derives the mapping of a file from its profile and the user's options, or the question that is still open.
 */
import { type OpFields, PROCESS_MAX } from '../../store/op-parser.ts';
import { fieldNamed, unitInName } from '../field-names.ts';
import { roleOfName } from '../outcome-words.ts';
import type { MappingOptions } from '../read-options.ts';
import { isWallTime } from '../times.ts';
import {
  askAboutMissingResults,
  bindArgument,
  bindCasArguments,
  bindReplies,
  bindResult,
  inferArgumentForm,
  releaseResponseIds,
} from './data-columns.ts';
import { Draft, JEPSEN_EXTRAS } from './draft.ts';
import {
  askAboutTime,
  bindEventTime,
  bindPairing,
  bindResultTags,
  bindType,
  inferReturnWord,
} from './event-columns.ts';
import { askAboutExpiry, askAboutPreviousValues, askAboutRevisions } from './extra-columns.ts';
import { askAboutRuns, askAboutTransactions } from './group-columns.ts';
import { bindDuration, bindInterval, durationCandidates, orderList } from './interval-columns.ts';
import { askAboutKey, askAboutSubkeys } from './key-columns.ts';
import { JEPSEN_FIELDS, type Mapping } from './mapping.ts';
import {
  bindAccesses,
  bindByName,
  bindFunction,
  bindGiven,
  openEnvelopes,
  rejectUnknownAccesses,
} from './named-columns.ts';
import { askAboutOutcomes, bindOutcomes, openOutput } from './outcome-columns.ts';
import { bindAdjacentTimes, bindPositionalValue } from './positional-columns.ts';
import { isBlank, type Profile } from './profile.ts';
import type { Question } from './question.ts';
import { bindRange } from './range-columns.ts';
import { askAboutRefusals } from './refusals.ts';
import {
  askAboutCasFlags,
  askAboutDeleteCounts,
  askAboutErrorTexts,
  askAboutHttpStatuses,
} from './result-columns.ts';
import { askAboutAmounts, inferResults, requireTotals } from './result-conventions.ts';
import { askAboutOrderlessTimes, inferFirstHour, rejectUnreadableTimes } from './time-evidence.ts';
import { releaseTimedResults } from './timed-results.ts';

/** Each step sees only the columns that the steps before it have left. */
const STEPS: readonly ((draft: Draft) => Question | undefined)[] = [
  bindGiven,
  bindAccesses,
  bindFunction,
  openEnvelopes,
  bindByName,
  rejectUnknownAccesses,
  bindType,
  bindResultTags,
  bindAdjacentTimes,
  bindShape,
  rejectUnreadableTimes,
  askAboutOrderlessTimes,
  inferFirstHour,
  releaseResponseIds,
  bindReplies,
  openOutput,
  bindOutcomes,
  askAboutOutcomes,
  bindPositionalValue,
  inferArgumentForm,
  bindCasArguments,
  bindArgument,
  bindResult,
  askAboutHttpStatuses,
  askAboutCasFlags,
  askAboutDeleteCounts,
  askAboutErrorTexts,
  requireTotals,
  askAboutAmounts,
  bindRange,
  askAboutRuns,
  askAboutKey,
  askAboutTransactions,
  (draft) => (draft.mapping.shape === 'list' ? orderList(draft) : undefined),
  inferResults,
  askAboutPreviousValues,
  askAboutExpiry,
  askAboutRevisions,
  askAboutSubkeys,
  askAboutRefusals,
  askAboutMissingResults,
];

const LATE_NAMES_MAX = 1000;

/** Throws `LineError` if no mapping fits. */
export function deriveMapping(profile: Profile, options: MappingOptions): Mapping | Question {
  const draft = new Draft(profile, options);
  for (const step of STEPS) {
    const question = step(draft);
    if (question !== undefined) return { line: draft.line(), ...question };
  }
  const { mapping } = draft;
  const { columns } = mapping;
  for (const { path } of draft.spare()) mapping.ignored.add(path);
  mapping.hasProcesses = mapping.has('process');
  const clients = draft.calls
    .filter(({ request }) => !mapping.hasJepsenForm || draft.isInvocation(request))
    .map(({ request }) => mapping.get('process', request));
  const isName = (id: unknown) =>
    (typeof id === 'string' || Number.isSafeInteger(id)) &&
    !(/^\d+$/.test(String(id)) && Number(id) <= PROCESS_MAX);
  mapping.areProcessesNames = clients.some(isName);
  for (const { f, request } of draft.calls)
    if (!mapping.hasProcesses || !isBlank(mapping.get('process', request))) mapping.clientFunctions.add(f);
  mapping.timeUnit ??= [...columns.start, ...columns.end, ...columns.time]
    .map(({ name }) => unitInName(name))
    .find(Boolean);
  // Faults, and operations after a partial profile, may have fields that no sampled operation has.
  for (const field of mapping.shape === 'events' ? JEPSEN_FIELDS : []) {
    const column = profile.column(field);
    const isUnused = draft.values(column).length === 0 && !options.ignoreFields?.includes(field);
    if (draft.lacks(field) && isUnused) columns[field].push(column);
  }
  return mapping;
}

/** Maps by name alone the columns that appear only after the profiled start of a file in Jepsen's form. */
export function mapLateColumns(mapping: Mapping, profile: Profile, record: OpFields): void {
  for (const name in record) {
    if (profile.topLevel.has(name) || mapping.lateNames.has(name) || mapping.lateNames.size >= LATE_NAMES_MAX)
      continue;
    mapping.lateNames.add(name);
    if ([...JEPSEN_FIELDS, ...JEPSEN_EXTRAS, ...(mapping.options.ignoreFields ?? [])].includes(name))
      continue;
    const [column, field, role] = [profile.column(name), fieldNamed(name), roleOfName(name)];
    if (field === 'output' || field === 'error') mapping.columns[field].push(column);
    else if (role === undefined || role === 'label' || typeof record[name] === 'number')
      mapping.ignored.add(name);
    else mapping.outcomeColumns.push({ column, role, isOutput: false });
  }
}

function bindShape(draft: Draft): Question | undefined {
  const { mapping, records } = draft;
  const { columns } = mapping;
  if (records.length === 0 || records.some((record) => draft.isInvocation(record)))
    return inferReturnWord(draft) ?? bindPairing(draft) ?? bindEventTime(draft);
  releaseTimedResults(draft);
  const question = bindInterval(draft) ?? bindDuration(draft);
  if (question !== undefined) return question;
  if (mapping.has('duration') || (mapping.has('start') && (mapping.has('end') || !mapping.has('time')))) {
    mapping.shape = 'calls';
    columns.time = [];
    return undefined;
  }
  [columns.start, columns.end] = [[], []];
  // In Jepsen, a history of completions has no real-time order by convention.
  const mayHaveDurations = mapping.has('time') && durationCandidates(draft).length > 0;
  if (!mapping.hasJepsenForm || mayHaveDurations || mapping.options.sequential === 'yes')
    mapping.shape = 'list';
  // Without events to pair, a number that rises within each client is more likely its count of calls.
  const clocks = draft.spare().filter((column) => draft.share(column, isWallTime) === 1);
  return mapping.shape === 'list' ? askAboutTime(draft, clocks) : undefined;
}
