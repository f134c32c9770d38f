/** Adds the faults that shrinking has confirmed as necessary, if the mechanism does not mention them. */
import { type FaultKind, faultTraits } from '../../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../../core/faults/faults.ts';
import { firstHitOf } from '../../../core/faults/protocol-step.ts';
import { clipped, listed, moment } from '../wording/phrases.ts';
import { packetFaultName } from './phrases.ts';
import type { Crash, Recording } from './recording.ts';

/** More faults than this are counted. */
const NAMED_MAX = 3;
const LINKS_MAX = 2;
const CRASH = /was killed|lost power|was stopped|a restart/;
/** For each kind of fault: its name, and the words with which a mechanism refers to it. */
const FAULTS: ReadonlyMap<FaultKind | undefined, readonly [string, RegExp]> = new Map([
  ['kill', ['kill of', CRASH]],
  ['power', ['power failure of', CRASH]],
  ['crash-point', ['crash point set on', CRASH]],
  ['restart', ['restart of', CRASH]],
  ['pause', ['pause of', /a pause of/]],
  ['partition', ['partition of', /a partition/]],
  ['reset', ['connection reset on', /connection (was )?reset/]],
  ['packet', ['packet fault on', /during packet/]],
  ['drop', ['packet loss on', /during packet/]],
  ['proxy', ['proxy outage on', /proxy outage/]],
  ['disk-full', ['full disk on', /ENOSPC/]],
  ['disk-error', ['disk error on', /EIO/]],
]);
const STEP_FAULTS: Readonly<Record<string, string>> = {
  reset: 'connection reset',
  hold: 'delay',
  pause: 'pause',
  kill: 'kill',
  close: 'connection close',
  cut: 'partial reply',
};
const STEP_CHARS_MAX = 40;

export function withNeededFaults(sentences: readonly string[], run: Recording): readonly string[] {
  const text = sentences.join(' ');
  const missing = run.faults.filter((fault) => !isMentioned(fault, text, run));
  if (missing.length === 0) return sentences;
  const names =
    missing.length > NAMED_MAX
      ? `all ${run.faults.length} faults of this run`
      : listed(missing.map((fault) => faultName(fault, run)));
  const isAddition = missing.length <= NAMED_MAX && missing.length < run.faults.length;
  return withClause(sentences, `failure ${isAddition ? 'also ' : ''}needs ${names}.`);
}

/** Names the only fault of a run, without the claim that the failure needs it. */
export function withOnlyFault(sentences: readonly string[], run: Recording): readonly string[] {
  const [fault, ...others] = run.faults;
  if (!fault?.effectCount || others.length > 0) return sentences;
  if (isMentioned(fault, sentences.join(' '), run)) return sentences;
  return withClause(sentences, `run's only fault is ${faultName(fault, run)}.`);
}

function withClause([first = '', second]: readonly string[], clause: string): readonly string[] {
  return [first, second === undefined ? `The ${clause}` : `${second.slice(0, -1)}; the ${clause}`];
}

/** Words that fit several faults mention only the crash whose time is given. */
function isMentioned(fault: FaultRecord, text: string, run: Recording): boolean {
  const words = FAULTS.get(faultTraits(fault).kind)?.[1];
  if (words === undefined || !words.test(text)) return false;
  const alike = run.faults.filter((each) => FAULTS.get(faultTraits(each).kind)?.[1].source === words.source);
  if (alike.length === 1) return true;
  const isDated = ({ node, how, at }: Crash) =>
    text.includes(node) && text.includes(`${how} at ${moment(run.msAt(at))}`);
  return words === CRASH && crashesOf(fault, run).some(isDated);
}

/** The first crash of each victim during the fault. */
function crashesOf({ nodes, atMs, untilMs }: FaultRecord, run: Recording): Crash[] {
  const isDuring = ({ at }: Crash) => run.msAt(at) >= atMs && run.msAt(at) <= (untilMs ?? Infinity);
  return nodes.flatMap((victim) => run.crashes.find((each) => each.node === victim && isDuring(each)) ?? []);
}

function faultName(fault: FaultRecord, run: Recording): string {
  const { nemesis, nodes, atMs } = fault;
  const { kind, variant = 'reset' } = faultTraits(fault);
  const hit = firstHitOf(fault);
  if (hit !== undefined)
    return `the ${STEP_FAULTS[variant]} at ${hit.node}'s "${clipped(hit.step, STEP_CHARS_MAX)}" at ${moment(hit.atMs)}`;
  // The record of a crash point has the time at which it was armed, not that of the crash.
  const [crash, ...others] = kind === 'crash-point' ? crashesOf(fault, run) : [];
  if (crash !== undefined && others.length === 0)
    return `the crash of ${crash.node} at ${moment(run.msAt(crash.at))}`;
  const name =
    kind === 'packet'
      ? `${packetFaultName(run, fault)} on`
      : (FAULTS.get(kind)?.[0] ?? `${nemesis} fault on`);
  // The links of a shrunk fault say more than its nodes.
  const links = run.linksOf(fault);
  if (links === undefined) return `the ${name} ${nodes.join(', ') || 'the cluster'} at ${moment(atMs)}`;
  const where =
    links.length > LINKS_MAX ? `${links.length} links` : links.map((link) => link.join(' → ')).join(', ');
  return `the ${name} ${where} at ${moment(atMs)}`;
}
