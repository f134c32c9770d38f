/** Relates the faults of a run to the crashes and the failed calls that they brought about. */
import { type FaultKind, faultTraits, isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../../core/faults/faults.ts';
import { hitsOf, isStepFault, type StepHit } from '../../../core/faults/protocol-step.ts';
import { stallHitsOf } from '../../../core/faults/thread-stall.ts';
import { lastedMsOf } from '../../steps/step-hits.ts';
import { fieldsOf } from '../facts.ts';
import { injectedValue } from '../injected-value.ts';
import { faultNoun } from '../wording/faults.ts';
import { clipped, duration, moment } from '../wording/phrases.ts';
import { stallSiteText } from '../wording/stalls.ts';
import type { FaultLabel } from './diagnosis.ts';
import type { Crash, Recording } from './recording.ts';

const CRASHES: readonly FaultKind[] = ['kill', 'power', 'crash-point', 'restart'];
const HINDRANCES: readonly FaultKind[] = ['pause', 'partition', 'packet', 'drop', 'reset', 'proxy'];
const STEP_NOUNS: Readonly<Record<string, string>> = {
  reset: 'connection reset',
  hold: 'delay',
  close: 'connection close',
  cut: 'truncation',
};
const LINKS_MAX = 2;
const STEP_CHARS_MAX = 40;

export function faultsOfCrash(run: Recording, { node, at, how }: Crash): number[] {
  const ms = run.msAt(at);
  const index = run.faults.findLastIndex(
    (fault) =>
      (isFaultOfKind(fault, ...CRASHES) ||
        faultTraits(fault).variant === 'kill' ||
        stallHitsOf(fault).some((hit) => hit.node === node && hit.crash !== undefined)) &&
      fault.nodes.includes(node) &&
      isActive(fault, ms, ms),
  );
  return index < 0 || how === 'exit' ? [] : [index];
}

/** The faults that hindered messages between two nodes in a period. */
export function faultsBehind(
  run: Recording,
  node: string,
  peer: string,
  from: number,
  until: number,
): FaultLabel[] {
  const [fromMs, untilMs] = [run.msAt(from), run.msAt(until)];
  return run.faults.flatMap((fault, index) => {
    if (isStepFault(fault)) {
      const hit = hitsOf(fault).find(
        (each) => each.node === node && !each.isFromClient && each.atMs >= fromMs && each.atMs <= untilMs,
      );
      if (hit === undefined || faultTraits(fault).variant === 'kill') return [];
      return { index, name: `a ${stepNoun(run, fault, hit)}` };
    }
    if (!isFaultOfKind(fault, ...HINDRANCES) || !isActive(fault, fromMs, untilMs)) return [];
    const isOnLink =
      listedLinks(run, fault)?.some((link) => link.includes(node) && link.includes(peer)) ??
      (fault.nodes.includes(node) || fault.nodes.includes(peer));
    return isOnLink ? { index, name: placedName(run, fault) } : [];
  });
}

export function endsConnections(fault: FaultRecord): boolean {
  if (!isStepFault(fault)) return isFaultOfKind(fault, 'reset');
  const { variant = 'reset' } = faultTraits(fault);
  return variant === 'reset' || variant === 'close' || variant === 'cut';
}

/** Such as `the pause of db at 1.000 s`. */
export function datedLabel(run: Recording, index: number): FaultLabel {
  const fault = run.faults[index]!;
  const [hit, ...others] = hitsOf(fault);
  if (hit !== undefined) {
    const side = injectedValue(run.history, fault).at === 'reply' ? 'the reply to ' : '';
    const step = `${side}${hit.isFromClient ? 'a client' : hit.node}'s "${clipped(hit.step, STEP_CHARS_MAX)}"`;
    const repeats = others.length > 0 ? ` (the first of ${others.length + 1} times)` : '';
    const link = hit.confirmedMs === undefined ? 'at' : 'triggered by';
    return {
      index,
      name: `the ${stepNoun(run, fault, hit)} ${link} ${step} at ${moment(hit.atMs)}${repeats}`,
    };
  }
  const [stall] = stallHitsOf(fault);
  if (stall !== undefined)
    return { index, name: `the stall of ${stall.node} ${stallSiteText(stall, 0)} at ${moment(stall.atMs)}` };
  // The record of a crash point has the time at which it was armed, not that of the crash.
  const crash = run.crashes.find((each) => faultsOfCrash(run, each).includes(index));
  return { index, name: `${placedName(run, fault)} at ${moment(crash ? run.msAt(crash.at) : fault.atMs)}` };
}

function stepNoun(run: Recording, record: FaultRecord, hit: StepHit): string {
  const { variant = 'reset' } = faultTraits(record);
  const noun = STEP_NOUNS[variant] ?? variant;
  if (variant !== 'hold' && variant !== 'pause') return noun;
  return `${noun} of ${duration(lastedMsOf({ record, hit, value: injectedValue(run.history, record) }))}`;
}

/** The links of a shrunk fault say more than its nodes. */
function placedName(run: Recording, fault: FaultRecord): string {
  const links = listedLinks(run, fault)?.flatMap(([from, to], i, all) => {
    const reverse = all.findIndex((link) => link[0] === to && link[1] === from);
    return reverse >= 0 && reverse < i ? [] : `${from} ${reverse < 0 ? '→' : '↔'} ${to}`;
  });
  const places =
    links === undefined ? fault.nodes : links.length > LINKS_MAX ? [`${links.length} links`] : links;
  const preposition = isFaultOfKind(fault, 'kill', 'power', 'restart', 'pause', 'partition') ? 'of' : 'on';
  return `the ${packetEffect(run, fault) ?? faultNoun(fault)} ${preposition} ${places.join(', ') || 'the cluster'}`;
}

/** A packet fault is named after its effect if it has only one. */
function packetEffect(run: Recording, fault: FaultRecord): string | undefined {
  const shape = fieldsOf(injectedValue(run.history, fault).shape);
  const effects = Object.keys(shape).filter((name) => Number(shape[name]) > 0);
  if (effects.length > 0 && effects.every((name) => name === 'delayMs' || name === 'jitterMs'))
    return 'packet delay';
  return effects.join() === 'lossRatio' ? 'packet loss' : undefined;
}

function listedLinks(run: Recording, fault: FaultRecord): string[][] | undefined {
  const { links } = injectedValue(run.history, fault);
  return Array.isArray(links) ? links.map((link) => [link].flat().map(String)) : undefined;
}

function isActive({ atMs, untilMs }: FaultRecord, fromMs: number, toMs: number): boolean {
  return atMs <= toMs && (untilMs ?? Infinity) >= fromMs;
}
