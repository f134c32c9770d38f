/**
 * A run on a real deployment as a fault schedule, and smaller variants of it. Such a run does not repeat, so
 * its operations are left to the generators and only the faults are fixed.
 */
import { type ScheduledFault, scheduledEndNs } from '../../core/faults/fault-schedule.ts';
import type { FaultRecord } from '../../core/faults/faults.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { ROLE_SELECTORS } from '../../core/faults/victims.ts';
import type { History } from '../../core/history/history.ts';
import type { Scenario } from '../../core/scenario.ts';

export interface Schedule {
  /** In time order. */
  readonly faults: readonly ScheduledFault[];
  readonly nodes: number;
  readonly timeLimitS: number;
  readonly recoveryS: number;
  /** Operations per second. */
  readonly rate: number;
}

/** Selectors that draw nodes at random. They are replaced by the nodes that they drew. */
const RANDOM_SELECTORS = ['one', 'minority', 'majority', 'random-halves'];
const GROUP_SELECTORS = ['all', 'followers'];
/** Load before the first fault, between two faults, and after the last. */
const IDLE_S = { first: 1, between: 2, last: 1 };
const FAULT_S_MIN = 0.1;
/** A fault is not shortened below this. */
const SHORTENED_S_MIN = 1;
const RECOVERY_S_MIN = 1;
const RATE = { divisor: 5, min: 10 };

interface FinishedRun {
  readonly scenario: Scenario;
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  /** The selectors that need a leader have then drawn their nodes at random. */
  readonly isLeaderUnknown?: boolean;
}

/** A fault that is too small to count as a test may still have caused the failure. */
export function hadEffect({ effectCount, isNegligible }: FaultRecord): boolean {
  return effectCount > 0 || isNegligible === true;
}

/** The faults that took effect. A role such as `leader` is kept, because another node has it in a rerun. */
export function scheduleOfRun(run: FinishedRun, nemeses: readonly Nemesis[]): Schedule {
  const { scenario, history } = run;
  const { nodes, timeLimitS, recoveryS, rate } = scenario;
  const rest = { nodes, timeLimitS, recoveryS, rate };
  if (scenario.schedule !== undefined)
    return { faults: scenario.schedule.faults.toSorted((a, b) => a.atS - b.atS), ...rest };
  const startMs = history.length === 0 ? 0 : history.timeNsAt(0) / 1e6;
  const secondsOf = (ms: number) => rounded(Math.max(0, ms - startMs) / 1000);
  const effective = run.faults.filter(hadEffect);
  const replaced = unrepeatableSelectors(run, nemeses);
  const faults = effective.flatMap((fault, i): ScheduledFault[] => {
    const nemesis = nemeses.find(({ name }) => name === fault.nemesis)!;
    const untilS = fault.untilMs === null ? timeLimitS : secondsOf(fault.untilMs);
    const next = effective.slice(i + 1).find((other) => other.nemesis === fault.nemesis);
    // Faults that are healed together may not touch.
    const limitS = nemesis.endsTogether && next ? secondsOf(next.atMs) - FAULT_S_MIN : Infinity;
    const { atS, forS } = nemesis.awaitsRequests
      ? waitingPeriod(
          fault.atMs - startMs,
          fault.untilMs === null ? 1000 * timeLimitS : fault.untilMs - startMs,
        )
      : coarsePeriod(secondsOf(fault.atMs), untilS, limitS);
    if (forS <= 0) return [];
    const name = nemesis.faults.length === 1 ? nemesis.name : fault.f;
    const aim = aimOf(fault, valueOfFault(history, fault), nemesis, replaced);
    return [{ atS, forS, fault: name, ...aim, line: 0 }];
  });
  // A run may end long before its time limit, as when its faults are done or it has failed.
  const lastS = history.length === 0 ? Infinity : secondsOf(history.timeNsAt(history.length - 1) / 1e6);
  const loadS = lastS - (faults.length === 0 ? 0 : recoveryS);
  return {
    faults: faults.sort((a, b) => a.atS - b.atS),
    ...rest,
    timeLimitS: Math.max(Math.min(timeLimitS, Math.ceil(loadS)), Math.ceil(endS(faults)), 1),
  };
}

/** The selectors that would choose other nodes in a schedule than they did in the run. */
function unrepeatableSelectors(run: FinishedRun, nemeses: readonly Nemesis[]): string[] {
  const { nemesisTargets = [] } = run.scenario;
  // A word that is no selector names nodes or a role, and the selectors have chosen only among those.
  const isConfined = nemesisTargets.some(
    (word) => !nemeses.some(({ targets }) => Object.hasOwn(targets, word)),
  );
  return [
    ...RANDOM_SELECTORS,
    ...(run.isLeaderUnknown ? ROLE_SELECTORS : []),
    ...(isConfined ? GROUP_SELECTORS : []),
  ];
}

type Period = Pick<ScheduledFault, 'atS' | 'forS'>;

function coarsePeriod(atS: number, untilS: number, limitS: number): Period {
  return { atS, forS: rounded(Math.min(Math.max(untilS, atS + FAULT_S_MIN), limitS) - atS) };
}

/** Faults that wait for requests are armed milliseconds apart, and each waits until their shared heal. */
function waitingPeriod(atMs: number, untilMs: number): Period {
  return { atS: Math.round(atMs) / 1000, forS: (Math.round(untilMs) - Math.round(atMs)) / 1000 };
}

type Fields = Readonly<Record<string, unknown>>;

function valueOfFault(history: History, { f, atMs }: FaultRecord): Fields {
  for (let i = 0; i < history.length; i++)
    if (!history.isClient(i) && history.fAt(i) === f && history.timeNsAt(i) / 1e6 === atMs)
      return (history.valueAt(i) ?? {}) as Fields;
  return {};
}

function aimOf(
  fault: FaultRecord,
  value: Fields,
  nemesis: Nemesis,
  replacedSelectors: readonly string[],
): Pick<ScheduledFault, 'on' | 'settings' | 'texts'> {
  const selector = String(value.target ?? value.shape);
  const isKept = Object.hasOwn(nemesis.targets, selector) && !replacedSelectors.includes(selector);
  const sizes: Fields = { ...value, ...(typeof value.shape === 'object' && value.shape) };
  const settings = Object.keys({ ...nemesis.settings, ...nemesis.parameters }).flatMap((name) =>
    typeof sizes[name] === 'number' ? [[name, sizes[name]] as const] : [],
  );
  // A parameter's full name may be a field of every entry, as `at` is.
  const texts = Object.entries(nemesis.parameters ?? {}).flatMap(([name, { unit, alias, choices }]) => {
    const text = value[name];
    const isValid = unit === 'text' && typeof text === 'string' && (choices?.includes(text) ?? true);
    return isValid ? [[alias ?? name, text] as const] : [];
  });
  return {
    on: isKept ? [selector] : fault.nodes,
    settings: Object.fromEntries(settings),
    ...(texts.length > 0 && { texts: Object.fromEntries(texts) }),
  };
}

/** Only these faults, with the idle time around them removed. */
export function compacted(schedule: Schedule, faults: readonly ScheduledFault[] = schedule.faults): Schedule {
  let [busyUntilS, savedS] = [0, 0];
  const moved = faults.map((fault, i) => {
    savedS += Math.max(0, fault.atS - busyUntilS - (i === 0 ? IDLE_S.first : IDLE_S.between));
    busyUntilS = Math.max(busyUntilS, fault.atS + fault.forS);
    return { ...fault, atS: difference(fault.atS, savedS) };
  });
  const timeLimitS = Math.min(schedule.timeLimitS, Math.ceil(endS(moved) + IDLE_S.last));
  return { ...schedule, faults: moved, timeLimitS };
}

/**
 * Variants of half the length: of one fault at a time, or of a run without faults. Faults that end together
 * may share a heal, so they all lose half of the shortest.
 */
export function halved(schedule: Schedule): Schedule[] {
  const { faults, timeLimitS } = schedule;
  if (faults.length === 0)
    return timeLimitS > 1 ? [{ ...schedule, timeLimitS: Math.ceil(timeLimitS / 2) }] : [];
  return [...new Set(faults.map(scheduledEndNs))].flatMap((endNs) => {
    const ending = faults.filter((fault) => scheduledEndNs(fault) === endNs);
    const shortestS = Math.min(...ending.map(({ forS }) => forS));
    const halfS = rounded(shortestS / 2);
    const shortened = faults.map((fault) =>
      ending.includes(fault) ? { ...fault, forS: difference(fault.forS, shortestS - halfS) } : fault,
    );
    return halfS < SHORTENED_S_MIN ? [] : [compacted(schedule, shortened)];
  });
}

export function withShortRecovery(schedule: Schedule): Schedule[] {
  const hasRecovery = schedule.faults.length > 0 && schedule.recoveryS > RECOVERY_S_MIN;
  return hasRecovery ? [{ ...schedule, recoveryS: RECOVERY_S_MIN }] : [];
}

export function withLighterLoad(schedule: Schedule): Schedule[] {
  const rate = Math.round(schedule.rate / RATE.divisor);
  return rate < RATE.min ? [] : [{ ...schedule, rate }];
}

/**
 * Variants with fewer nodes, in which the victims get the first names. With faults, three nodes remain: a
 * smaller cluster tolerates none, and would fail for that reason.
 */
export function withFewerNodes(schedule: Schedule, all: readonly string[]): Schedule[] {
  const victims = all.filter((node) => schedule.faults.some(({ on }) => on.includes(node)));
  const rename = (name: string) => all[victims.indexOf(name)] ?? name;
  const faults = schedule.faults.map((fault) => ({ ...fault, on: fault.on.map(rename) }));
  return (faults.length === 0 ? [1, 3] : [3])
    .filter((nodes) => nodes < schedule.nodes && victims.length < nodes)
    .map((nodes) => ({ ...schedule, faults, nodes }));
}

function endS(faults: readonly ScheduledFault[]): number {
  return Math.max(0, ...faults.map(({ atS, forS }) => atS + forS));
}

/** Rounds off only the floating-point error, so that faults which end together still do. */
function difference(seconds: number, lessS: number): number {
  return Math.round((seconds - lessS) * 1e9) / 1e9;
}

function rounded(seconds: number): number {
  return Math.round(seconds * 10) / 10;
}
