/** What the page, the console, the Markdown summary and `serve` all say about a suite's failure. */
import { isNews, type SuiteFailure, type SuiteOutcome, trackedIn } from './suite.ts';
import type { FailureNeeds, Frequency } from './suite-history.ts';
import { cellName, earlierNightName, nightName, withShortCommits } from './suite-names.ts';

const TITLE_CHARS_MAX = 80;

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
    membership: 'a membership change',
    memory: 'a memory limit',
    packet: 'an unreliable network',
    partition: 'a network partition',
    pause: 'a paused process',
    'pod-delete': 'a deleted pod',
    'pod-evict': 'an evicted pod',
    power: 'a power failure',
    reset: 'a connection reset',
    restart: 'a graceful restart',
    rollout: 'a rollout',
    step: 'a fault at one request or reply',
    upgrade: 'a rolling upgrade',
  }),
);

type Described = Pick<SuiteFailure, 'type' | 'reason' | 'headline' | 'conclusion'>;

/** The headline of its report, unless that only repeats the anomaly's type and the message is short. */
export function failureTitle(failure: Described): string {
  const typeInWords = asHeading(failure.type.replaceAll('-', ' '));
  const { headline = typeInWords } = failure;
  const message = anomalyMessage(failure);
  return headline === typeInWords && message !== '' && message.length <= TITLE_CHARS_MAX ? message : headline;
}

/** The sentences below the title. Without a conclusion, the anomaly's message takes its place. */
export function failureSentences(failure: Described): readonly string[] {
  if (failure.conclusion?.length) return failure.conclusion;
  const message = anomalyMessage(failure);
  return message === failureTitle(failure) ? [] : [message];
}

/** A stored reason starts with the name of its checker. */
export function anomalyMessage({ reason }: Pick<SuiteFailure, 'reason'>): string {
  return asHeading(reason.replace(/^[\w-]+: /, ''));
}

/** Capitalizes a word, but not an identifier such as `n1`. */
function asHeading(text: string): string {
  return text.replace(/^[a-z](?=[a-z]*( |$))/, (letter) => letter.toUpperCase());
}

/** The report of the run that the conclusion describes. */
export function mainReport({ shrunk, report }: SuiteFailure): string | null {
  return shrunk?.report ?? report;
}

/** `new`, `relapsed`, `acknowledged`, `since 2026-12-30` */
export function failureLabel(failure: SuiteFailure, outcome: SuiteOutcome): string {
  const { isNew, isRelapse, wronglyFixedIn, acknowledged = null } = failure;
  if (acknowledged !== null) return isRelapse ? 'relapsed, acknowledged' : 'acknowledged';
  if (isNew) return isRelapse ? 'relapsed' : 'new';
  const tracked = trackedIn(outcome, failure.id);
  // Several nights may have the same id, so the recorded date is more reliable.
  const since =
    tracked?.relapses === 0
      ? nightName(tracked.firstSeen, outcome.history!.nights)
      : earlierNightName(failure.since, outcome);
  if (wronglyFixedIn !== undefined)
    return `wrongly called fixed on ${earlierNightName(wronglyFixedIn, outcome)}, open since ${since}`;
  return isNews(failure) ? `new in a test case, open since ${since}` : `since ${since}`;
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
  const { needs, firstSeen, lastSeen, nights, seeds, relapses } = tracked;
  const [first, last] = [firstSeen, lastSeen].map((each) => nightName(each, outcome.history!.nights));
  const commit = firstSeen.git ? ` at commit ${withShortCommits(firstSeen.git)}` : '';
  const shares = [
    ...(seeds.runs > 0 ? [shareText(seeds, 'seed')] : []),
    ...(nights.runs > 1 ? [shareText(nights, 'night')] : []),
  ];
  return [
    ...(needs === null ? [] : [`It needs ${needsText(needs)}.`]),
    `It was first seen on ${first}${commit}${last === first ? '' : `, and last on ${last}`}.`,
    ...(shares.length === 0 ? [] : [`The search found it in ${shares.join(' and ')}.`]),
    ...(relapses === 0 ? [] : [`It has relapsed ${relapses === 1 ? 'once' : `${relapses} times`}.`]),
  ];
}

function needsText({ faults, concurrency }: FailureNeeds): string {
  if (faults.length === 0) return concurrency ? 'concurrent operations, but no fault' : 'no fault';
  return faults.map((name) => FAULT_NOUNS.get(name) ?? `a fault of the nemesis "${name}"`).join(' and ');
}

function shareText({ failing, runs }: Frequency, noun: string): string {
  return `${failing} of ${runs} ${noun}${runs === 1 ? '' : 's'}`;
}

/** What is known about the commit at which to start a bisection. */
export function greenText({ lastGreen, lastPassed, greenNote }: SuiteFailure): string | null {
  if (lastGreen)
    return `The last green commit is ${withShortCommits(lastGreen)}: variants of the failure pass there.`;
  const why = greenNote ? `: ${withShortCommits(greenNote)}` : '';
  if (lastPassed)
    return `Its test case passed at commit ${withShortCommits(lastPassed)}, but this failure was not retried there${why}.`;
  return greenNote ? `No green commit is known${why}.` : null;
}

/** Only the last argument is shortened, because a path may contain a commit too. */
export function bisectCommand({ bisect }: SuiteFailure): string | null {
  return bisect?.replace(/ --good \w+$/, withShortCommits) ?? null;
}
