/** What the page, the console, the Markdown summary and `serve` all say about a suite's failure. */

import { quoted } from '../core/escaping/shell-word.ts';
import { isNews, type ShrunkFailure, type SuiteFailure, type SuiteOutcome, trackedIn } from './suite.ts';
import type { FailureNeeds, Frequency, SuiteNight } from './suite-history.ts';
import { cellName, earlierNightName, nightName, withShortCommits } from './suite-names.ts';
import { symptomFirst } from './symptom-first.ts';

const TITLE_CHARS_MAX = 80;
const SAME_SYMPTOM = 'same symptom as a fixed failure';

/** By nemesis. Any other is called `a fault of the nemesis "NAME"`. */
const FAULT_NOUNS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    clock: 'clock skew',
    cpu: 'a CPU limit',
    'crash-point': 'a crash between file operations',
    disconnect: 'a disconnected node',
    'disk-corrupt': 'a corrupted file',
    'disk-error': 'an I/O error',
    'disk-full': 'a full disk',
    'disk-slow': 'a slow disk',
    dns: 'a DNS failure',
    drop: 'a silently dropped connection',
    kill: 'a killed process',
    'lost-disk': 'a lost disk',
    maintenance: 'a maintenance task',
    membership: 'a membership change',
    memory: 'a memory limit',
    packet: 'an unreliable network',
    partition: 'a network partition',
    pause: 'a paused process',
    'pod-delete': 'a deleted pod',
    'pod-evict': 'an evicted pod',
    power: 'a power failure',
    stall: 'a stalled thread',
    proxy: 'a proxy outage',
    reset: 'a connection reset',
    restart: 'a graceful restart',
    rollout: 'a rollout',
    step: 'a fault at one request or reply',
    upgrade: 'a rolling upgrade',
  }),
);

type Reported = { readonly reason: string; readonly checker?: string | undefined };
type Reports = Pick<SuiteFailure, 'report'> & { readonly shrunk: Pick<ShrunkFailure, 'report'> | null };
type Described = Reported & Pick<SuiteFailure, 'type' | 'headline' | 'conclusion'>;

/** The headline of its report, unless that only repeats the anomaly's type and the message is short. */
export function failureTitle(failure: Described): string {
  const typeInWords = asHeading(failure.type.replaceAll('-', ' '));
  const { headline = typeInWords } = failure;
  const message = anomalyMessage(failure);
  return headline === typeInWords && message !== '' && message.length <= TITLE_CHARS_MAX ? message : headline;
}

/** The sentences below the title. Without a conclusion, the anomaly's message takes its place. */
export function failureSentences(failure: Described): readonly string[] {
  if (failure.conclusion?.length) return symptomFirst(failure.conclusion);
  const message = anomalyMessage(failure);
  return message === failureTitle(failure) ? [] : [message];
}

/** A stored reason starts with the name of its checker. */
export function anomalyMessage({ reason, checker }: Reported): string {
  const label = `${checker}: `;
  return asHeading(reason.startsWith(label) ? reason.slice(label.length) : reason);
}

/** Capitalizes a word, but not an identifier such as `n1`. */
function asHeading(text: string): string {
  return text.replace(/^[a-z](?=[a-z]*( |$))/, (letter) => letter.toUpperCase());
}

/** The report of the run that the conclusion describes. */
export function mainReport({ shrunk, report }: Reports): string | null {
  return shrunk?.report ?? report;
}

/** `new`, `relapsed`, `acknowledged`, `since 2026-12-30` */
export function failureLabel(failure: SuiteFailure, outcome: SuiteOutcome): string {
  const { isNew, isRelapse, wronglyFixedIn, mayBeAnotherBug, acknowledged = null } = failure;
  if (mayBeAnotherBug) return acknowledged === null ? SAME_SYMPTOM : `${SAME_SYMPTOM}, acknowledged`;
  if (acknowledged !== null) return isRelapse ? 'relapsed, acknowledged' : 'acknowledged';
  if (isNew) return isRelapse ? 'relapsed' : 'new';
  const tracked = trackedIn(outcome, failure.id);
  // Several nights may have the same id, so the recorded date is more reliable.
  const since =
    tracked?.relapses === 0 && tracked.resemblesFixedIn === undefined
      ? nightName(tracked.firstSeen, outcome.history!.nights)
      : earlierNightName(failure.since, outcome);
  if (wronglyFixedIn !== undefined)
    return `wrongly called fixed on ${earlierNightName(wronglyFixedIn, outcome)}, open since ${since}`;
  return isNews(failure) ? `open since ${since}, now in another test case too` : `since ${since}`;
}

/**
 * The heading of one of a bug's ways: `Way 2 of 2: with a power failure`. It has the label of the way if
 * that is not the bug's. Null if the bug has no other way.
 */
export function wayHeading(
  way: SuiteFailure,
  ways: readonly SuiteFailure[],
  outcome: SuiteOutcome,
): string | null {
  if (ways.length === 1) return null;
  const { needs } = way;
  const faults = needs?.faults.length ? `with ${faultNouns(needs.faults)}` : 'without a fault';
  const label = failureLabel(way, outcome);
  const age = label === failureLabel(ways[0]!, outcome) ? '' : ` (${label})`;
  return `Way ${ways.indexOf(way) + 1} of ${ways.length}: ${needs ? faults : 'not shrunk completely'}${age}`;
}

/** The names of the cells that have it. Those to which a known failure has spread are marked. */
export function foundIn({ cells, newCells = [], isNew, subject }: SuiteFailure): string[] {
  if (cells.length === 0) return [`${cellName(subject)}, in the retry of an earlier run`];
  return cells.map((id) => `${cellName(id)}${!isNew && newCells.includes(id) ? ' (new)' : ''}`);
}

/** What the failure needs, and when and how often it was seen. Empty if the outcome has no history. */
export function historySentences(id: string, outcome: SuiteOutcome): string[] {
  const tracked = trackedIn(outcome, id);
  if (tracked === undefined) return [];
  const { needs, firstSeen, lastSeen, nights, seeds, relapses, resemblesFixedIn } = tracked;
  const nameOf = (night: SuiteNight): string => nightName(night, outcome.history!.nights);
  const [first, last] = [firstSeen, lastSeen].map(nameOf);
  const commit = firstSeen.git ? ` at commit ${withShortCommits(firstSeen.git)}` : '';
  const shares = [
    ...(seeds.runs > 0 ? [shareText(seeds, 'seed')] : []),
    ...(nights.runs > 1 ? [shareText(nights, 'night')] : []),
  ];
  const seen = `first seen on ${first}${commit}${last === first ? '' : `, and last on ${last}`}`;
  // The counts omit the nights between a fix and a relapse.
  const search = relapses === 0 ? 'The search' : 'While it was open, the search';
  const cause = needs === null ? [] : [needsSentence(needs)];
  // The counts would mix what may be two bugs.
  if (resemblesFixedIn !== undefined)
    return [
      `This failure has the same symptom as a failure that was called fixed on ${nameOf(resemblesFixedIn)}.`,
      'The variants of that failure still passed, so this may be another bug, or a case that the fix missed.',
      ...cause,
      `The symptom was ${seen}.`,
    ];
  return [
    ...cause,
    `The failure was ${seen}.`,
    ...(shares.length === 0 ? [] : [`${search} found it in ${shares.join(' and ')}.`]),
    ...(relapses === 0 ? [] : [`The failure has relapsed ${relapses === 1 ? 'once' : `${relapses} times`}.`]),
  ];
}

/** Shrinking removes faults, but does not try others in their place. */
function needsSentence({ faults, concurrency }: FailureNeeds): string {
  if (faults.length === 0)
    return `The shrunk run needs ${concurrency ? 'concurrent operations, but ' : ''}no fault.`;
  return `The shrunk run needs ${faultNouns(faults)}; other faults may expose the same bug.`;
}

/** `a killed process and a full disk`, from the names of the nemeses. */
export function faultNouns(faults: readonly string[]): string {
  return faults.map((name) => FAULT_NOUNS.get(name) ?? `a fault of the nemesis "${name}"`).join(' and ');
}

function shareText({ failing, runs }: Frequency, noun: string): string {
  return `${failing} of ${runs} ${noun}${runs === 1 ? '' : 's'}`;
}

/** What is known about the commit at which to start a bisection. */
export function greenText({ lastGreen, lastPassed, greenNote }: SuiteFailure): string | null {
  if (lastGreen)
    return (
      `The shrunk run and its variants passed at commit ${withShortCommits(lastGreen)}, ` +
      'so the bug came later, unless that commit only hid it.'
    );
  const why = greenNote ? `: ${withShortCommits(greenNote)}` : '';
  const doubt = `the bug may be older, because its variants were not run there${why}`;
  if (lastPassed) return `The test case passed at commit ${withShortCommits(lastPassed)}, but ${doubt}.`;
  return greenNote ? `No green commit is known${why}.` : null;
}

/** The command that runs the seeds of this night again. */
export function rerunCommand({ file, night, shard, givenBudgetS }: SuiteOutcome): string {
  return [
    `npx --no-install faultline suite ${file === undefined ? 'FILE' : quoted(file)} --night ${quoted(night)}`,
    ...(shard ? [`--shard ${shard.number}/${shard.count}`] : []),
    ...(givenBudgetS === undefined ? [] : [`--budget ${givenBudgetS}s`]),
  ].join(' ');
}

/** Only the last argument is shortened, because a path may contain a commit too. */
export function bisectCommand({ bisect, lastGreen, lastPassed }: SuiteFailure): string | null {
  const good = lastGreen ?? lastPassed;
  return good && bisect?.endsWith(good)
    ? bisect.slice(0, -good.length) + withShortCommits(good)
    : (bisect ?? null);
}
