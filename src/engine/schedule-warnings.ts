/** Warns about the entries of a schedule that a run did not carry out as written. */

import type { Effect } from '../core/cluster.ts';
import { type FaultKind, faultTraits, isFaultOfKind } from '../core/faults/fault-kind.ts';
import { type FaultRecord, lastHealMs, stoppedNodes, whyIneffective } from '../core/faults/fault-record.ts';
import { areOfSameLine, type ScheduledFault } from '../core/faults/fault-schedule.ts';
import { outcomeOf } from '../core/faults/faults.ts';
import { type History, NONE } from '../core/history/history.ts';
import { isShrunk, type Scenario } from '../core/scenario.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { type Warning, warning } from '../core/warnings/warning.ts';
import { optionsFor } from '../run/resolve/fault-parameters.ts';
import { type ScheduleOutcome, scheduleOutcomes } from '../run/schedule-outcomes.ts';
import type { RunRecord } from '../run/verdict.ts';

/** Real injections and heals take time, so a smaller delay is normal. */
const DELAY_MS_MAX = 1000;
/** The evidence of these faults lists the nodes that they stopped. */
const STOPPING: readonly FaultKind[] = ['kill', 'pause', 'power'];

/** A completed injection or heal. */
interface ScheduledOp {
  readonly entry: ScheduledFault;
  readonly f: string;
  readonly nodes: readonly string[];
  readonly evidence: Effect['evidence'];
  /** How long a step fault delays what it hits. */
  readonly delayMs: number | undefined;
  readonly startMs: number;
  readonly endMs: number;
}

/** Only a valid run gets these warnings. The reasons of an unknown run already say what was not tested. */
export function scheduleWarnings(
  valid: Verdict,
  run: Pick<RunRecord, 'scenario' | 'history' | 'faults'>,
): Warning[] {
  const { history, faults } = run;
  const { schedule } = run.scenario;
  // A shrunk run keeps the schedule, but has removed and moved its faults.
  if (valid !== true || schedule === undefined || isShrunk(run.scenario)) return [];
  const outcomes = scheduleOutcomes(schedule, faults);
  const ops = scheduledOps(history, schedule.faults);
  const found = outcomes.flatMap((outcome) =>
    [
      effectWarning(outcome),
      durationWarning(outcome, ops),
      defaultDelayWarning(outcome, ops, run.scenario),
      overrunWarning(outcome),
      heldStartWarning(outcome, ops),
    ].flatMap((each) => (each === undefined ? [] : { entry: outcome.entry, warning: each })),
  );
  // A line that repeats gets each kind of warning once.
  const first = found.filter(
    (each) =>
      each ===
      found.find(
        (other) => other.warning.code === each.warning.code && areOfSameLine(other.entry, each.entry),
      ),
  );
  return [...first.map((each) => each.warning), ...delayWarnings(outcomes, history.timeNsAt(0) / 1e6)];
}

function scheduledOps(history: History, entries: readonly ScheduledFault[]): ScheduledOp[] {
  const ops: ScheduledOp[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) || history.typeAt(i) === 'invoke' || history.pairOf(i) === NONE) continue;
    const entry = entries[Object(history.valueAt(i)).scheduleIndex];
    if (entry === undefined) continue;
    const { nodes, evidence } = outcomeOf(history.valueAt(i));
    ops.push({
      entry,
      f: history.fAt(i),
      nodes,
      evidence,
      delayMs: Object(history.valueAt(i)).durationMs,
      startMs: history.timeNsAt(history.pairOf(i)) / 1e6,
      endMs: history.timeNsAt(i) / 1e6,
    });
  }
  return ops;
}

function listOf(nodes: unknown): readonly string[] {
  return Array.isArray(nodes) ? nodes : [];
}

/** The nodes that the fault was to stop, but did not. */
function missedNodes(fault: FaultRecord): string[] {
  const { nodes, evidence } = fault;
  const stopped = isFaultOfKind(fault, ...STOPPING) ? stoppedNodes(evidence) : undefined;
  return stopped === undefined ? [] : nodes.filter((node) => !stopped.includes(node));
}

function effectWarning({ name, records }: ScheduleOutcome): Warning | undefined {
  if (records.length === 0) return warning('entry-skipped', { subject: name });
  const missed = records.flatMap(missedNodes);
  if (missed.length > 0) return warning('entry-found-no-process', { subject: name, nodes: missed });
  const ineffective = records.filter(({ effectCount }) => effectCount === 0);
  if (ineffective.length === 0) return undefined;
  const nodes = ineffective.flatMap((record) => record.nodes);
  return warning('entry-ineffective', { subject: name, nodes, reason: whyIneffective(ineffective[0]!) });
}

/** `for` is easily taken for the length of a step fault's delay. */
function defaultDelayWarning(
  { entry, name, records }: ScheduleOutcome,
  ops: readonly ScheduledOp[],
  { nemesisOptions }: Scenario,
): Warning | undefined {
  const isDelay = records
    .map(faultTraits)
    .some(({ kind, variant }) => kind === 'step' && (variant === 'hold' || variant === 'pause'));
  const delayMs = ops.find((op) => op.entry === entry)?.delayMs;
  if (!isDelay || delayMs === undefined) return undefined;
  const given = { ...optionsFor(records[0]!.nemesis, nemesisOptions), ...entry.settings, ...entry.texts };
  if ('duration' in given || 'durationMs' in given) return undefined;
  return warning('entry-default-delay', { subject: name, delayMs });
}

function durationWarning(
  { entry, name, records }: ScheduleOutcome,
  ops: readonly ScheduledOp[],
): Warning | undefined {
  const [injection, heal] = ops.filter((op) => op.entry === entry);
  if (injection === undefined || heal === undefined) return undefined;
  const plannedMs = 1000 * entry.forS;
  const lasted = (end: ScheduledOp) => ({
    subject: name,
    lastedMs: end.startMs - injection.endMs,
    plannedMs,
  });
  for (const other of ops.slice(ops.indexOf(injection) + 1, ops.indexOf(heal))) {
    const nodes = endedInAdvance(heal, other).filter((node) => !records.flatMap(missedNodes).includes(node));
    if (nodes.length > 0 && Math.round(other.startMs - injection.startMs) < Math.round(plannedMs))
      return warning('entry-ended-early', { ...lasted(other), nodes, f: other.f, line: other.entry.line });
  }
  const isLate = heal.startMs - injection.endMs > plannedMs + DELAY_MS_MAX;
  return isLate ? warning('entry-healed-late', lasted(heal)) : undefined;
}

function heldStartWarning(
  { entry, name }: ScheduleOutcome,
  ops: readonly ScheduledOp[],
): Warning | undefined {
  const heal = ops.find((op) => op.entry === entry && listOf(op.evidence.heldForDependencies).length > 0);
  if (heal === undefined) return undefined;
  const held = listOf(heal.evidence.heldForDependencies);
  return warning('entry-held-start', {
    subject: name,
    held,
    awaited: listOf(heal.evidence.awaitedDependencies),
  });
}

/** A rolling fault overruns if its nodes take longer to stop and start than the entry allows. */
function overrunWarning({ entry, name, records }: ScheduleOutcome): Warning | undefined {
  if (records.length < 2) return undefined;
  const tookMs = lastHealMs(records) - records[0]!.atMs;
  const plannedMs = 1000 * entry.forS;
  if (tookMs <= plannedMs + DELAY_MS_MAX) return undefined;
  return warning('entry-overran', { subject: name, lastedMs: tookMs, plannedMs, nodeCount: records.length });
}

/** The nodes on which the other operation ended a fault before its own heal. */
function endedInAdvance(heal: ScheduledOp, other: ScheduledOp): string[] {
  const { started, killed, cut } = other.evidence;
  const ended = [
    ...(other.f === heal.f ? other.nodes : []),
    ...('started' in heal.evidence || 'resumed' in heal.evidence ? listOf(started) : []),
    ...('resumed' in heal.evidence ? listOf(killed ?? cut) : []),
  ];
  return heal.nodes.filter((node) => ended.includes(node));
}

/** One slow injection delays all that follow, so one warning stands for them. */
function delayWarnings(outcomes: readonly ScheduleOutcome[], loadStartMs: number): Warning[] {
  const delayMsOf = ({ entry, records: [record] }: ScheduleOutcome): number =>
    record === undefined ? 0 : record.atMs - loadStartMs - 1000 * entry.atS;
  const [first, ...others] = outcomes.filter((outcome) => delayMsOf(outcome) > DELAY_MS_MAX);
  if (first === undefined) return [];
  const ofOtherLines = others.filter(({ entry }) => !areOfSameLine(entry, first.entry));
  const laterLines = [...new Set(ofOtherLines.map(({ entry }) => entry.line))];
  return [warning('entry-began-late', { subject: first.name, delayMs: delayMsOf(first), laterLines })];
}
