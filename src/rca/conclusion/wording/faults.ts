/** Each kind of fault in plain words, with its victims and its size. */
import { type FaultKind, faultTraits } from '../../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../../core/faults/fault-record.ts';
import { preventedCallText } from '../../steps/file-steps.ts';
import { type FaultFact, type Fields, fieldsOf, namesIn } from '../facts.ts';
import { linksText, partitionText } from './links.ts';
import { counted, duration, listed, nodesText, percent } from './phrases.ts';
import { stallText } from './stalls.ts';
import { stepFaultText } from './step-faults.ts';

/** What the sentence about a fault is made of. */
interface Parts {
  readonly fact: FaultFact;
  readonly nodes: readonly string[];
  readonly value: Fields;
  readonly evidence: Fields;
  /** The victims, and the form of "to be" that goes with them. */
  readonly who: string;
  readonly was: string;
  /** `at 0.546 s` or `2 ms later` */
  readonly when: string;
  /** Like `when`, followed by the duration if the fault ended before the failure. */
  readonly during: string;
  /** `n1's clock`, `the clocks of n1 and n2` */
  their(thing: string): string;
}

/** Returns undefined if the record lacks what the words need. */
type Wording = (parts: Parts) => string | undefined;

interface KindWords {
  /** What faults of this kind are called when they are counted. */
  readonly noun: string;
  readonly wording: Wording;
}

const KINDS_LISTED_MAX = 3;
const SIZES_LISTED_MAX = 2;

const DAMAGES: Fields = {
  flip: 'flipped bits',
  truncate: 'a truncated file',
  'misdirected-write': 'a misdirected write',
  'lost-write': 'a lost write',
};

const FAILPOINTS: Fields = {
  'api unreachable': 'the Kubernetes API became unreachable',
  'api conflicts': 'writes to the Kubernetes API began to conflict',
  'api lost-replies': 'the Kubernetes API began to lose responses',
  'watch stale': 'watch events were delayed',
  'watch dropped': 'watch events were dropped',
  'watch reordered': 'watch events were reordered',
  'pods slow': 'pods were slowed down',
  'pods flapping': 'pods went into a crash loop',
};

const SHAPES: Readonly<Record<string, (size: number) => string>> = {
  delayMs: (ms) => `${duration(ms)} of delay`,
  jitterMs: (ms) => `${duration(ms)} of jitter`,
  lossRatio: (ratio) => `${percent(ratio)} loss`,
  duplicateRatio: (ratio) => `${percent(ratio)} duplicates`,
  bytesPerSecond: (rate) => `a limit of ${rate / 1000} kB/s`,
};

function restarted({ fact: { lastedMs, victims }, evidence }: Parts): string {
  const hasStarted = victims.every((node) => namesIn(evidence.started).includes(node));
  return lastedMs !== undefined && hasStarted ? ' and restarted' : '';
}

function power(parts: Parts): string {
  const bytes = Number(parts.evidence.unsyncedBytesLost);
  const unsynced = `${counted(bytes, 'byte')} not yet synced to disk`;
  // A program that survives a shortened file may still reject one that ends in zeros.
  const loss = bytes > 0 ? `, which destroyed ${unsynced} and may have left zeros` : restarted(parts);
  return `${parts.who} lost power ${parts.when}${loss}`;
}

function clock({ fact, value: { offsetMs, ratio }, their, when }: Parts): string | undefined {
  const { variant } = faultTraits(fact.record);
  const reset = fact.lastedMs === undefined ? '' : ` (reset after ${duration(fact.lastedMs)})`;
  if (variant === 'drift' && typeof ratio === 'number') {
    const rate = `${percent(Math.abs(ratio))} ${ratio > 0 ? 'fast' : 'slow'}`;
    return `${their('clock')} began to run ${rate} ${when}${reset}`;
  }
  if (typeof offsetMs !== 'number') return undefined;
  const size = duration(Math.abs(offsetMs));
  if (variant === 'strobe')
    return `${their('clock')} began to jump back and forth by ${size} ${when}${reset}`;
  return `${their('clock')} jumped ${size} ${offsetMs > 0 ? 'ahead' : 'back'} ${when}${reset}`;
}

function packet({ fact, nodes, value, during }: Parts): string | undefined {
  const shape = fieldsOf(value.shape);
  const sizes = Object.entries(SHAPES).flatMap(([name, text]) =>
    Number(shape[name]) > 0 ? text(Number(shape[name])) : [],
  );
  if (sizes.length === 0) return undefined;
  const what =
    sizes.length > SIZES_LISTED_MAX ? sizes.map((size) => size.replace(/^[\d.]+(%| \w+ of) /, '')) : sizes;
  return `the network added ${listed(what)} to messages ${linksText(fact, nodes)} ${during}`;
}

function crashPoint({ fact, value, evidence, who, was, when }: Parts): string | undefined {
  if (evidence.crashed === undefined) return undefined;
  const { call, path = '', description } = fact.file ?? {};
  const before =
    call === undefined
      ? ''
      : `, just before the file operation "${preventedCallText({ call, path }, description)}"`;
  return `${who} ${value.crash === 'kill' ? `${was} killed` : 'lost power'} ${when}${before}`;
}

function corruption({ fact, value, who, was, when }: Parts): string {
  const file = fact.file && namesIn([fact.file.description, fact.file.path]).join(' ');
  const facts = namesIn([DAMAGES[String(value.damage)], file]).join(': ');
  return `${who} ${was} restarted with a corrupted disk ${when}${facts && ` (${facts})`}`;
}

function membership({ fact, evidence, who, was, when, their }: Parts): string {
  if (faultTraits(fact.record).variant === 'wipe') return `${their('disk')} ${was} wiped ${when}`;
  const isBack = fact.lastedMs !== undefined && evidence.joined !== undefined;
  return `${who} ${was} asked to leave the cluster ${when}${isBack ? ' and later rejoined' : ''}`;
}

function shutdown(parts: Parts): string {
  const { fact, evidence, who, was, when } = parts;
  const isOverdue = namesIn(evidence.killedAfterGrace).length === fact.victims.length;
  const end = isOverdue ? ' and killed after the grace period' : restarted(parts);
  return `${who} ${was} asked to shut down ${when}${end}`;
}

function podRemoval({ fact, evidence, was, when, their }: Parts): string {
  const isOverdue = namesIn(evidence.killedAfterGrace).length === fact.victims.length;
  const how = faultTraits(fact.record).kind === 'pod-evict' ? 'evicted' : 'deleted';
  return `${their('pod')} ${was} ${how} ${when}${isOverdue ? ' and killed after the grace period' : ''}`;
}

function upgrade({ fact, evidence, who, was, when }: Parts): string {
  const [change] = Object.values(fieldsOf(evidence.version));
  const what = faultTraits(fact.record).variant === 'rollback' ? 'a rollback' : 'an upgrade';
  return `${who} ${was} stopped for ${what}${typeof change === 'string' ? ` (${change})` : ''} ${when}`;
}

function reset({ fact, nodes, when, during }: Parts): string {
  const how =
    faultTraits(fact.record).variant !== 'responses'
      ? when
      : `after a request and before its response ${during}`;
  return `connections ${linksText(fact, nodes)} were reset ${how}`;
}

function proxyOutage({ fact, nodes, value: { mode }, evidence, during }: Parts): string {
  const outage = `a proxy outage cut off connections ${linksText(fact, nodes)} ${during}`;
  if (!evidence.connectionsAccepted) return outage;
  const outcome = mode === 'silent' ? 'left silent' : mode === 'reset' ? 'reset' : 'closed';
  return `${outage} (new ones were accepted and ${outcome})`;
}

function slowDisk({ value: { stallMs }, who, during }: Parts): string {
  const size = typeof stallMs === 'number' ? ` by up to ${duration(stallMs)}` : '';
  return `disk syncs on ${who} stalled${size} ${during}`;
}

function failpoint({ fact, value, during }: Parts): string | undefined {
  const what = FAILPOINTS[`${faultTraits(fact.record).kind} ${value.mode}`];
  return what === undefined ? undefined : `${what} ${during}`;
}

const KINDS: ReadonlyMap<string | undefined, KindWords> = new Map(
  Object.entries<KindWords>({
    api: { noun: 'API fault', wording: failpoint },
    clock: { noun: 'clock skew', wording: clock },
    cpu: {
      noun: 'CPU limit',
      wording: ({ their, was, during }) => `${their('CPU')} ${was} throttled ${during}`,
    },
    'crash-point': { noun: 'crash point', wording: crashPoint },
    disconnect: {
      noun: 'client disconnect',
      wording: ({ who, during }) => `clients of ${who} disconnected in mid-request ${during}`,
    },
    'disk-corrupt': { noun: 'disk corruption', wording: corruption },
    'disk-error': {
      noun: 'disk error',
      wording: ({ value, who, during }) =>
        `disk ${value.call === 'fsync' ? 'syncs' : 'writes'} on ${who} failed with EIO ${during}`,
    },
    'disk-full': {
      noun: 'full disk',
      wording: ({ their, was, during }) => `${their('disk')} ${was} full ${during}`,
    },
    'disk-slow': { noun: 'slow disk', wording: slowDisk },
    dns: { noun: 'DNS failure', wording: ({ who, during }) => `DNS lookups on ${who} failed ${during}` },
    drop: {
      noun: 'connection drop',
      wording: ({ fact, nodes, when }) =>
        `connections ${linksText(fact, nodes)} were silently dropped ${when}`,
    },
    kill: {
      noun: 'kill',
      wording: (parts) => `${parts.who} ${parts.was} killed ${parts.when}${restarted(parts)}`,
    },
    'lost-disk': {
      noun: 'lost disk',
      wording: ({ their, was, when }) => `${their('disk')} ${was} wiped ${when}`,
    },
    maintenance: {
      noun: 'maintenance task',
      wording: ({ value, who, when }) =>
        `${value.task ? `the task "${value.task}"` : 'a task'} was started for ${who} ${when}`,
    },
    membership: { noun: 'membership change', wording: membership },
    memory: {
      noun: 'memory limit',
      wording: ({ who, during }) => `${who} ran into a memory limit ${during}`,
    },
    packet: { noun: 'packet fault', wording: packet },
    partition: {
      noun: 'partition',
      wording: ({ fact, nodes, during }) => `${partitionText(fact, nodes)} ${during}`,
    },
    pause: { noun: 'pause', wording: ({ who, was, during }) => `${who} ${was} paused ${during}` },
    'pod-delete': { noun: 'pod deletion', wording: podRemoval },
    'pod-evict': { noun: 'pod eviction', wording: podRemoval },
    pods: { noun: 'pod fault', wording: failpoint },
    power: { noun: 'power failure', wording: power },
    proxy: { noun: 'proxy outage', wording: proxyOutage },
    reset: { noun: 'connection reset', wording: reset },
    restart: { noun: 'graceful restart', wording: shutdown },
    rollout: {
      noun: 'rollout',
      wording: ({ their, when }) => `a rollout began to replace ${their('pod')} ${when}`,
    },
    stall: {
      noun: 'thread stall',
      wording: ({ fact, who, when }) => stallText(fact, when) ?? `a stall was armed on ${who} ${when}`,
    },
    step: { noun: 'step fault', wording: ({ fact, when }) => stepFaultText(fact, when) },
    upgrade: { noun: 'version change', wording: upgrade },
    watch: { noun: 'watch fault', wording: failpoint },
  } satisfies Record<FaultKind, KindWords>),
);

export function faultText(fact: FaultFact, when: string, nodes: readonly string[]): string {
  const { record, victims, value, leader, lastedMs } = fact;
  const who = nodesText(victims, nodes, leader);
  const isOne = victims.length === 1;
  const during = lastedMs === undefined ? when : `${when} for ${duration(lastedMs)}`;
  const their = (thing: string): string => (isOne ? `${who}'s ${thing}` : `the ${thing}s of ${who}`);
  const parts = {
    fact,
    nodes,
    value,
    evidence: record.evidence,
    who,
    was: isOne ? 'was' : 'were',
    when,
    during,
    their,
  };
  const injection = `the fault "${record.f}" was injected${who && ` on ${who}`}`;
  // A network fault counts its effects when it is healed, and a shrunk run may end before that.
  const isUncounted = record.untilMs === null && record.evidence.links !== undefined;
  if (record.effectCount === 0 && !record.isNegligible && !isUncounted)
    return `${injection} ${when} (no effect was observed)`;
  const hasSubject = victims.length > 0 || namesIn([value.links].flat(2)).length > 0;
  return (
    (hasSubject ? KINDS.get(faultTraits(record).kind)?.wording(parts) : undefined) ?? `${injection} ${during}`
  );
}

export function faultNoun(record: FaultRecord): string {
  return KINDS.get(faultTraits(record).kind)?.noun ?? `"${record.nemesis}" fault`;
}

/** `3 partitions and 1 kill` */
export function faultCounts(records: readonly FaultRecord[], kindsMax = KINDS_LISTED_MAX): string {
  const counts = new Map<string, number>();
  for (const record of records) {
    const noun = faultNoun(record);
    counts.set(noun, (counts.get(noun) ?? 0) + 1);
  }
  if (counts.size > kindsMax) return `${records.length} faults of ${counts.size} kinds`;
  return listed([...counts].map(([noun, count]) => counted(count, noun)));
}
