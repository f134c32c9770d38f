/** Words a diagnosis as one or two sentences: what went wrong, and then its events in time order. */
import type {
  CauseEvent,
  ConnectionEnding,
  CrashKind,
  Defects,
  Diagnosis,
  Obstacle,
  Omission,
  Quote,
  Stage,
} from '../mechanisms/diagnosis.ts';
import { logClause } from './log-line.ts';
import { counted, duration, listed, moment } from './phrases.ts';

type EventOf<Kind> = Extract<CauseEvent, { kind: Kind }>;

const HEADLINES: { readonly [S in Stage]: Readonly<Record<Defects[S], string>> } = {
  checked: { 'out-of-order': 'A check and the write that relies on it are not atomic' },
  sent: { missing: 'A request was acknowledged without its write' },
  applied: {
    missing: 'A write failed, and nothing made up for it',
    repeated: 'A write was made twice',
    'out-of-order': 'A later write got a lower timestamp than an earlier one',
  },
  committed: {
    missing: 'A write was not committed, and nothing made up for it',
    'out-of-order': "A write's transaction was begun or ended outside its request",
  },
  acknowledged: {
    missing: 'A write took effect although its request was reported as failed',
    'out-of-order': 'A request was acknowledged before its write had taken effect',
  },
  durable: {
    missing: 'A write was acknowledged before it was durable',
    'out-of-order': "A file's content was given up before its replacement was durable",
  },
  restored: {
    missing: 'A restart left out stored data',
    repeated: 'A restart read a write from two files',
    'out-of-order': 'A write was appended to the rest of a torn record',
  },
  handed: {
    missing: 'A worker stopped receiving work',
    repeated: 'A job was handed out twice',
    'out-of-order': "A reader's cursor passed a row that was committed late",
  },
  finished: {
    missing: 'Work was begun and never finished',
    'out-of-order': 'A read came between two writes that belong together',
  },
  retained: {
    missing: 'A stored write was erased or replaced',
    'out-of-order': 'An update was lost, because another one was based on the value before it',
  },
  observed: {
    missing: 'A read was answered from a copy that lacked the write',
    'out-of-order': 'The queries of one read saw different states',
  },
  returned: {
    missing: 'A read was reported as successful without the result of its query',
    'out-of-order': 'A read was answered with the reply to another request',
  },
  resumed: {
    missing: 'A node got stuck',
    repeated: 'A call kept failing',
    'out-of-order': 'Later requests were held up by a transaction that was left open',
  },
  handled: { missing: 'A node exited right after an error' },
  unknown: { unknown: 'The cause is not known, but these steps may help to find it' },
};

const FAMILIAR_NAMES = {
  'endless-wait': 'A node kept waiting for a reply that never came',
  'lost-delivery': 'An item was taken from its queue, but the reply that carried it was lost',
  'lost-message': 'A message was not passed on',
  'stale-fill': 'An old value was put into the cache after its invalidation',
  'torn-record': 'A node could not start with a torn record in its file',
  'truncated-file': 'A file was read while a rewrite in place had left it empty',
  'split-transaction': 'A request began its transaction on one connection, and wrote on another',
  'shared-transaction': 'Two requests shared one connection, and thus one transaction',
  'leaked-transaction': 'A request left its transaction open, and another request reused the connection',
} as const;

const CRASHES: Readonly<Record<CrashKind, string>> = {
  power: 'lost power',
  kill: 'was killed',
  stop: 'was shut down',
  exit: 'exited',
};
const FILE_VERBS: Readonly<Record<string, string>> = {
  unlink: 'deleted',
  rename: 'renamed',
  truncate: 'truncated',
};
const FAULTS_NAMED_MAX = 3;
const CONTENT_CHARS_MAX = 48;
/** A shorter gap between two events is an ordinary latency. */
const NOTABLE_GAP_MS = 200;

function headline({ stage, defect, name, executions }: Diagnosis): string {
  if (executions !== undefined) return `A write was made ${executions.count} times`;
  return name ? FAMILIAR_NAMES[name] : (HEADLINES[stage] as Readonly<Record<string, string>>)[defect]!;
}

export function diagnosisSentences(diagnosis: Diagnosis): string[] {
  const [first, rest] = narration(diagnosis);
  const { logLine } = diagnosis;
  const logged = logLine && logClause(logLine);
  const second = [
    rest,
    uncitedText(diagnosis),
    otherRepeatsText(diagnosis),
    logged,
    otherFaultsText(diagnosis),
  ]
    .filter(Boolean)
    .join('; ');
  return [
    `${headline(diagnosis)}: ${first}.`,
    ...(second === '' ? [] : [`${second[0]!.toUpperCase()}${second.slice(1)}.`]),
  ];
}

/** The events of the first sentence, and those of the second. */
function narration({ events, main, name }: Diagnosis): [string, string] {
  // This headline is about one reply, which a reader attributes to the first call after it.
  const start = name === 'lost-delivery' ? events.indexOf(main) : 0;
  if (start > 0)
    return [
      narrated(events.slice(start), 0, events.length - start),
      `before that, ${narrated(events, 0, start)}`,
    ];
  const middle = Math.max(1, Math.floor(events.length / 2));
  const split = isQualifier(events[middle], events[middle - 1]) ? middle + 1 : middle;
  const rest = narrated(events, split, events.length);
  const then = timeText(events[split], events.slice(0, split)) === '' ? 'then ' : '';
  return [narrated(events, 0, split), rest && then + rest];
}

/** Consecutive actions of one node share their subject. */
function narrated(events: readonly CauseEvent[], from: number, until: number): string {
  const groups: string[][] = [];
  for (let i = from; i < until; i++) {
    const [event, previous, earlier] = [events[i]!, events[i - 1], events.slice(0, i)];
    const [time, group] = [timeText(event, earlier), groups.at(-1)];
    if (group && isQualifier(event, previous)) group.push(`${group.pop()}, without having ${omitted(event)}`);
    else if (group && time === '' && isAction(event) && isAction(previous!) && previous!.node === event.node)
      group.push(clause(event, earlier, events));
    else groups.push([`${time}${isAction(event) ? `${event.node} ` : ''}${clause(event, earlier, events)}`]);
  }
  return groups
    .map((group) => (group.length === 1 ? group[0] : `${group.slice(0, -1).join(', ')}, and ${group.at(-1)}`))
    .join('; ');
}

/** An omission may say what a node had not done when it crashed or responded. */
function isQualifier(
  event: CauseEvent | undefined,
  previous: CauseEvent | undefined,
): event is EventOf<'omission'> {
  if (
    event?.kind !== 'omission' ||
    previous?.node !== event.node ||
    (previous.kind !== 'crash' && previous.kind !== 'response')
  )
    return false;
  if (event.what === 'end') return event.until === event.at;
  return event.what === 'call' ? event.basis === 'others' : ['store', 'write', 'ask'].includes(event.what);
}

/** The clause of an action has no subject, because that is the event's node. */
function isAction(event: CauseEvent): boolean {
  if (event.kind === 'call') return event.fate === 'done' || event.fate === 'committed';
  return event.kind === 'file'
    ? event.error === undefined
    : !['loss', 'expiry', 'disconnect'].includes(event.kind);
}

/** Empty, or the start of a clause. */
function timeText(event: CauseEvent | undefined, earlier: readonly CauseEvent[]): string {
  if (
    event === undefined ||
    earlier.length === 0 ||
    !['call', 'reply', 'response', 'file'].includes(event.kind)
  )
    return '';
  const own = earlier.findLast(
    ({ node, kind }) => node === event.node && kind !== 'omission' && kind !== 'loss',
  );
  if (own?.kind === 'crash') return 'after its restart, ';
  const gapMs = event.atMs - earlier.at(-1)!.atMs;
  return gapMs < NOTABLE_GAP_MS ? '' : `${duration(gapMs)} later, `;
}

function uncitedText({ uncitedWriteCount: count, executions }: Diagnosis): string {
  if (executions?.uncitedCount)
    return `the write was executed ${counted(executions.uncitedCount, 'more time')}`;
  return count
    ? `${counted(count, 'more write')} to that data also came between the check and its write`
    : '';
}

function otherRepeatsText({ otherRepeatCount: count }: Diagnosis): string {
  return count ? `a write was also repeated for at least ${counted(count, 'other operation')}` : '';
}

function otherFaultsText({ otherFaults, events }: Diagnosis): string {
  if (otherFaults === undefined) return '';
  const { labels, areNeeded } = otherFaults;
  const also = events.some(({ faults }) => faults?.length) ? 'also ' : '';
  const names = labels.slice(-FAULTS_NAMED_MAX).map(({ name }) => name);
  if (!areNeeded) return `the run's only fault is ${names[0]}`;
  if (labels.length <= FAULTS_NAMED_MAX) return `the failure ${also}needs ${listed(names)}`;
  return `the failure ${also}needs ${labels.length} faults, of which the last is ${names.at(-1)}`;
}

function clause(event: CauseEvent, earlier: readonly CauseEvent[], all: readonly CauseEvent[]): string {
  const { node } = event;
  switch (event.kind) {
    case 'call':
      return callClause(event, earlier, connectionText(event, earlier, all));
    case 'reply': {
      const isCited = earlier.some(({ action }) => action === event.action);
      const call = isCited ? 'that earlier call' : `another request's ${quoted(event)}`;
      return `received ${event.reply}, which was ${event.peer}'s reply to ${call}`;
    }
    case 'file':
      return fileClause(event, purpose(event, earlier));
    case 'response':
      if (event.result !== undefined) return `answered ${operationName(event, earlier)} with ${event.result}`;
      if (event.outcome === 'ok') return `acknowledged ${operationName(event, earlier)}`;
      // A definite failure may be an orderly refusal.
      if (event.outcome === 'fail') return `reported ${operationName(event, earlier)} as failed`;
      return `answered ${operationName(event, earlier)} with an error`;
    case 'crash':
      return `${CRASHES[event.how]} at ${moment(event.atMs)}${event.prevented ? `, just before ${quoted(event.prevented)}` : ''}`;
    case 'loss':
      return lossClause(event);
    case 'expiry':
      return event.ttlMs === undefined
        ? `${node} deleted the key \`${event.key}\` by itself (an expiry or an eviction)`
        : `the key \`${event.key}\` expired after its ${duration(event.ttlMs)}`;
    case 'disconnect':
      return disconnectClause(event);
    case 'reconnect':
      if (!event.isAnswered)
        return `opened a connection to ${event.peer} on which it never received anything`;
      if (event.countAfter >= event.countBefore) return `connected to ${event.peer} again`;
      return `got back only ${event.countAfter} of its ${event.countBefore} connections to ${event.peer}`;
    case 'unused':
      return event.count === 1
        ? `connected to ${event.peer} again, but closed that connection unused`
        : `connected to ${event.peer} again ${event.count} times, but closed those connections unused`;
    case 'omission':
      return event.untilMs === undefined
        ? `never ${omitted(event)}`
        : `had not ${omitted(event)} by ${moment(event.untilMs)}`;
    case 'overlap':
      return `received ${operationName(event, earlier)} while it was handling ${event.other.name}`;
  }
}

/** Empty, or a phrase after a space. A single connection is mentioned only where its user changes. */
function connectionText(
  { connection, operation }: EventOf<'call'>,
  earlier: readonly CauseEvent[],
  all: readonly CauseEvent[],
): string {
  if (connection === undefined) return '';
  if (all.some((each) => each.kind === 'call' && (each.connection ?? connection) !== connection))
    return ` on connection ${connection}`;
  const previous = earlier.findLast((each) => each.kind === 'call' && each.connection === connection);
  return previous && previous.operation?.index !== operation?.index ? ' on the same connection' : '';
}

function callClause(event: EventOf<'call'>, earlier: readonly CauseEvent[], where: string): string {
  const { node, peer, access, fate, reply, isOfCommit, count = 1 } = event;
  const previous = earlier.findLast((each) => each.kind === 'call');
  const isRepeat =
    where === '' &&
    previous?.text === event.text &&
    previous.site === event.site &&
    earlier.at(-1)!.kind !== 'omission';
  const noun = access === 'read' ? 'call' : access;
  const [statement, tail] = [isRepeat ? `the same ${noun}` : quoted(event), purpose(event, earlier) + where];
  const owned = `${node}'s ${isRepeat ? `identical ${noun}` : statement}${tail}`;
  const subject = isOfCommit ? `the commit of ${owned}` : owned;
  const onPeer = previous?.peer === peer ? '' : ` on ${peer}`;
  const inTime = event.isLate ? ' in time' : '';
  const why = obstacleText(event, count === 1 ? [] : [`${count} calls ended like this`]);
  switch (fate) {
    case 'done':
      if (access === 'write') return `ran ${statement}${onPeer}${tail}`;
      return reply === '' || access === 'message'
        ? `sent ${statement} to ${peer}${tail}`
        : `got ${reply} from ${statement}${onPeer}${tail}`;
    case 'committed':
      return access === 'read' ? `got ${reply} from ${statement}${tail}` : `committed ${statement}${tail}`;
    case 'void':
      return `${owned} had no effect (the reply was ${reply})`;
    case 'rejected':
      return `${subject} failed with "${reply}"${why}`;
    case 'undelivered':
      return `${subject} did not reach ${peer}${inTime}${why}`;
    case 'unanswered':
      return `${subject} got no reply${inTime}${why}`;
    case 'reply-lost': {
      const executed = `${peer} ${isOfCommit ? 'committed' : 'executed'}`;
      const again = previous?.node === node ? ' again' : '';
      const effect = isRepeat
        ? `${node} sent ${statement}${again}${tail} and ${executed} it`
        : `${executed} ${owned}`;
      return `${effect}, but ${node} got no reply${inTime}${why}`;
    }
    case 'partial':
      return `${subject} got only a part of its reply${why}`;
    case 'rolled-back':
      return `${owned} was rolled back`;
    case 'uncommitted':
      return `${owned} ${event.connection === undefined ? 'was left in an' : 'ran in the'} open transaction${why}`;
  }
}

function disconnectClause(event: EventOf<'disconnect'>): string {
  const { node, peer, obstacle, count, atMs, site } = event;
  const when = `${count === 1 ? '' : `${count} times, last `}at ${moment(atMs)}`;
  const attempt = `${node}'s attempt to connect to ${peer}${site ? ` (${site})` : ''}`;
  if (obstacle.ending !== 'refused')
    return `${event.isAttempt ? `${attempt} failed` : `${node}'s connection to ${peer} ended`} ${when}${obstacleText(event)}`;
  const reason = obstacle.peerCrash ? `, because ${peer} was down` : '';
  return `${attempt} was refused ${when}${reason}`;
}

/** Empty, or in parentheses after a space. */
function obstacleText(
  { node, peer, obstacle }: { readonly node: string; readonly peer: string; readonly obstacle: Obstacle },
  notes: readonly string[] = [],
): string {
  const { peerCrash, ending, fault } = obstacle;
  const endings: Record<ConnectionEnding, string> = {
    refused: 'the connection was refused',
    reset: 'the connection was reset',
    'timed-out': 'the connection timed out',
    closed: `the connection was closed from ${peer}'s side`,
    abandoned: `${node} closed the connection`,
  };
  const parts = [peerCrash && `${peer} ${CRASHES[peerCrash]}`, ending && endings[ending], ...notes].filter(
    Boolean,
  );
  return (fault ? ` during ${fault.name}` : '') + (parts.length === 0 ? '' : ` (${parts.join('; ')})`);
}

function fileClause(
  { node, call, files, text, site, error, isEmpty }: EventOf<'file'>,
  tail: string,
): string {
  const where = `${files.join(' to ')}${site ? ` (${site})` : ''}${tail}`;
  if (error !== undefined)
    return `${node}'s ${call} ${call === 'write' ? 'to' : 'of'} ${where} failed with ${error}`;
  if (isEmpty) return `read 0 bytes from ${where}`;
  // The newest records of a file are at its end.
  const end = text.length > CONTENT_CHARS_MAX ? `…${text.slice(1 - CONTENT_CHARS_MAX)}` : text;
  const content = text === '' ? '' : `\`${end.replaceAll('`', '…')}\` `;
  if (call === 'write') return `wrote ${content}to ${where}`;
  return call === 'read' ? `read ${content}from ${where}` : `${FILE_VERBS[call] ?? call} ${where}`;
}

function lossClause({ file, what, newDirectory }: EventOf<'loss'>): string {
  if (what === 'write' || what === 'part')
    return `the write to ${file} was ${what === 'part' ? 'partly ' : ''}lost, because it was not synced`;
  const unsynced =
    newDirectory === undefined ? 'its directory' : `the parent of the new directory ${newDirectory}`;
  if (what === 'deletion') return `${file} came back, because ${unsynced} was not synced`;
  if (what === 'write-and-name')
    return `the write to ${file} was lost, because neither the file nor ${unsynced} was synced`;
  return `${what === 'name' ? `${file} was gone` : `an older ${file} came back`}, because ${unsynced} was not synced`;
}

/** A phrase that can follow "never", "had not" and "without having". */
function omitted(omission: Omission): string {
  switch (omission.what) {
    case 'store':
      return 'stored it on disk or on another node';
    case 'write':
      return 'made any write for it';
    case 'read':
      return `read ${omission.file} after its restart`;
    case 'end': {
      const others = omission.count > 1 ? ` (${omission.count} connections were left like this)` : '';
      return `committed or rolled back that transaction${others}`;
    }
    case 'relay':
      return `delivered it to ${omission.peer}`;
    case 'notice':
      return `closed or replaced its dead connection to ${omission.peer}`;
    case 'ask':
      return `asked ${omission.peer}`;
    case 'use':
      return `sent another read or write to ${omission.peer}`;
    case 'reconnect':
      return `tried to connect to ${omission.peer} again`;
    case 'call':
      return omission.basis === 'before'
        ? `made a call like ${quoted(omission)} again`
        : `made the call that other such requests led to, one like ${quoted(omission)}`;
  }
}

function quoted({ text, site }: Quote): string {
  return `\`${text}\`${site ? ` (${site})` : ''}`;
}

/** Names the event's operation after a space, unless the previous event with an operation has the same. */
function purpose(event: CauseEvent, earlier: readonly CauseEvent[]): string {
  const previous = earlier.findLast(({ operation }) => operation !== undefined)?.operation;
  return event.operation === undefined || event.operation.index === previous?.index
    ? ''
    : ` for ${operationName(event, earlier)}`;
}

/** Two operations have the same name if a client retries one, or if they happen to be equal. */
function operationName(event: CauseEvent, earlier: readonly CauseEvent[]): string {
  const { index, name } = event.operation!;
  const named = [...earlier, event].flatMap((each) =>
    each.kind === 'overlap' ? [each.other, each.operation] : each.operation,
  );
  if (named.find((each) => each?.name === name)!.index === index) return name;
  return `${earlier.some(({ operation }) => operation?.index === index) ? 'the' : 'a'} second ${name}`;
}
