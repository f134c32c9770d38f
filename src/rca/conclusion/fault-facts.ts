/** Chooses the faults that a conclusion names. It singles one out only if the evidence does. */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { withoutHealWaits } from '../../core/faults/heal-waits.ts';
import { firstHitOf } from '../../core/faults/protocol-step.ts';
import { stallHitsOf } from '../../core/faults/thread-stall.ts';
import type { History } from '../../core/history/history.ts';
import { isHigher } from '../explain.ts';
import { nodesOf } from '../planned-faults.ts';
import { fileDescriber } from '../steps/database-files.ts';
import {
  type ConclusionInput,
  type Election,
  type FaultFact,
  type FaultFile,
  fieldsOf,
  namesIn,
  type Story,
  type ViolationFact,
} from './facts.ts';
import { injectedValue } from './injected-value.ts';
import type { Leadership } from './leadership.ts';
import { ownHitFacts } from './own-hits.ts';
import { endMsOf, IN_FLIGHT_MS, type Scope, scopeOf } from './scope.ts';

/** More faults than this are counted by kind. */
const NAMED_MAX = 3;
/** A clue that points to more faults than this singles out none. */
const NEAR_MAX = 2;
/** A system may still be recovering this long after a heal. */
const AFTERMATH_MS = 1000;
/** A crash that follows a response this closely is unlikely to be a coincidence. */
const COINCIDENT_MS = 50;
/** The fields of the evidence that list the nodes that a fault really affected. */
const VICTIM_FIELDS = [
  'killed',
  'cut',
  'paused',
  'wiped',
  'damaged',
  'version',
  'stopped',
  'crashed',
  'crashedLate',
];

/** What is known about the failure besides its witness. */
interface Clues {
  readonly leadership: Leadership;
  readonly election: Election | undefined;
  readonly violation: ViolationFact | undefined;
}

export function faultFacts(
  input: ConclusionInput,
  scope: Scope,
  clues: Clues,
): Pick<Story, 'facts' | 'candidates'> {
  const { faults, isMinimal = false } = input;
  const injected = faults.filter(({ atMs }) => atMs <= scope.untilMs);
  if (injected.length === 0)
    return { facts: [{ kind: 'no-fault', atMs: 0, isWholeRun: faults.length === 0 }], candidates: [] };
  // Many faults count their effects only when they are healed.
  const hasActed = (record: FaultRecord): boolean =>
    (record.effectCount > 0 || record.untilMs === null) &&
    ((firstHitOf(record) ?? stallHitsOf(record)[0])?.atMs ?? 0) <= scope.untilMs;
  const records = injected.filter((each) => isMinimal || hasActed(each));
  if (records.length === 0) return { facts: [], candidates: [] };
  const undone = withoutHealWaits(records, input.history, input.isSimulated === true);
  const all = records.map((record, i) => factOf(record, undone[i]!.untilMs ?? Infinity, input, scope));
  const withContext = (named: readonly FaultFact[]): FaultFact[] =>
    named.map((fact) => ({
      ...fact,
      leader: clues.leadership.soleLeaderAt(fact.atMs),
      file: affectedFile(fact, input),
    }));
  if (faults.length <= NAMED_MAX) return { facts: withContext(all), candidates: [] };
  const confirmed = all.filter(({ isConfirmed }) => isConfirmed);
  if (confirmed.length > 0 && confirmed.length <= NAMED_MAX)
    return { facts: withContext(confirmed), candidates: [] };
  const summary = { kind: 'faults', atMs: records[0]!.atMs, records } as const;
  const own = ownHitFacts(all, input, scope).slice(0, NEAR_MAX);
  const named = own.length > 0 ? own : outstanding(all, input, scope, clues);
  // Every fault of a minimal run is necessary, so naming the last ones blames no innocent fault.
  if (isMinimal)
    return {
      facts: [summary, ...withContext(named.length > 0 ? named : lastHits(all, scope))],
      candidates: [],
    };
  return { facts: withContext(named), candidates: named.length === 0 ? [] : records };
}

/** Whether the run passes without the fault, or significantly fewer reruns fail. */
function isConfirmed(record: FaultRecord, { isMinimal, confirmed, explanation }: ConclusionInput): boolean {
  if (isMinimal || confirmed?.some(({ f, atMs }) => f === record.f && atMs === record.atMs)) return true;
  return (explanation?.counterfactuals ?? []).some(
    ({ fault, withIt, without }) =>
      fault.f === record.f &&
      fault.timeNs / 1e6 === record.atMs &&
      nodesOf(fault).join() === record.nodes.join() &&
      isHigher(withIt, without),
  );
}

/** The last faults that touched the witness. If none did, this is the last fault before the failure. */
function lastHits(all: readonly FaultFact[], scope: Scope): FaultFact[] {
  const hits = near(all, scope);
  return hits.length > 0 ? hits.slice(-NEAR_MAX) : all.slice(-1);
}

/** The faults that the first decisive clue points to; none if every clue points to many. */
function outstanding(
  all: readonly FaultFact[],
  input: ConclusionInput,
  scope: Scope,
  { election, violation }: Clues,
): readonly FaultFact[] {
  const faults = all.filter(
    ({ atMs, record, value }) => atMs <= scope.untilMs && (record.effectCount > 0 || 'links' in value),
  );
  const byClue = [
    election === undefined ? [] : faults.filter((fault) => isolatesRival(fault, election)),
    faults.filter((fault) => followsResponse(fault, input.history, scope)),
    // A fault that came after the system's state had gone wrong would be blamed by mistake.
    ...(violation === undefined
      ? [near(faults, scope)]
      : [
          faults.filter(({ atMs }) => atMs <= violation.atMs),
          near(faults, scopeOf({ ...input, anomaly: violation.violation })),
        ]),
  ];
  return byClue.find(({ length }) => length > 0 && length <= NEAR_MAX) ?? [];
}

/** The faults that touch the nodes and the period of a scope. */
function near(faults: readonly FaultFact[], { nodes, fromMs, untilMs }: Scope): FaultFact[] {
  return faults
    .filter(({ atMs, record }) => atMs <= untilMs && (record.untilMs ?? Infinity) >= fromMs - AFTERMATH_MS)
    .filter((fault) => nodes.length === 0 || nodes.some((node) => touches(fault, node)));
}

function touches({ victims, value }: FaultFact, node: string): boolean {
  return victims.includes(node) || [value.links].flat(2).includes(node);
}

/** Whether the fault hindered the old leader's communication while the new leader was elected. */
function isolatesRival(fault: FaultFact, { rival, atMs }: Election): boolean {
  const { record, value } = fault;
  const isActive = record.atMs <= atMs && atMs <= (record.untilMs ?? Infinity);
  return (
    rival !== undefined &&
    isActive &&
    touches(fault, rival) &&
    (value.links ?? record.evidence.paused) !== undefined
  );
}

/** Whether the fault crashed a node just after that node had acknowledged the witness's first operation. */
function followsResponse(
  { atMs, record: { evidence } }: FaultFact,
  history: History,
  { ops: [op] }: Scope,
): boolean {
  if (op === undefined || history.outcomeOf(op) !== 'ok') return false;
  const gapMs = atMs - endMsOf(history, op);
  const isOfServer = namesIn(evidence.killed ?? evidence.cut).includes(history.nodeOf(op) ?? '');
  return isOfServer && gapMs >= -IN_FLIGHT_MS && gapMs <= COINCIDENT_MS;
}

/** `undoneMs` is the end of the fault, without the time for which its heal has waited for nodes. */
function factOf(record: FaultRecord, undoneMs: number, input: ConclusionInput, scope: Scope): FaultFact {
  const { atMs, untilMs } = record;
  const victims = victimsOf(record);
  const value = injectedValue(input.history, record);
  const fact = {
    kind: 'fault',
    atMs,
    record,
    victims,
    value,
    isConfirmed: isConfirmed(record, input),
  } as const;
  const hit = firstHitOf(record) ?? stallHitsOf(record)[0];
  if (hit !== undefined) return { ...fact, atMs: hit.atMs };
  if (record.evidence.crashed === undefined || untilMs === null)
    return { ...fact, lastedMs: undoneMs < scope.untilMs ? undoneMs - atMs : undefined };
  // The record of a crash point has the time at which it was armed, not that of the crash.
  const crashesMs = endsMsOf(victims, input).filter((ms) => ms >= atMs && ms <= untilMs);
  return { ...fact, atMs: crashesMs.at(-1) ?? untilMs, isTimeBound: new Set(crashesMs).size !== 1 };
}

function affectedFile(
  { record: { evidence }, victims }: FaultFact,
  { actions = [] }: ConclusionInput,
): FaultFile | undefined {
  const [node = ''] = victims;
  const described = (path: string): FaultFile => ({ path, description: fileDescriber(actions)(node, path) });
  const { file } = fieldsOf(fieldsOf(evidence.damaged)[node]);
  if (typeof file === 'string') return described(file);
  const [step, ...others] = new Set(victims.map((each) => fieldsOf(evidence.crashedBefore)[each]));
  if (typeof step !== 'string' || others.length > 0) return undefined;
  // The evidence of a crash point has the call and its path in one string, such as `sync-folder wal`.
  const [call = '', ...words] = step.split(' ');
  return { ...described(words.join(' ')), call };
}

/** When the processes of these nodes ended, in order. */
function endsMsOf(nodes: readonly string[], { events, outages = [] }: ConclusionInput): number[] {
  if (events === undefined)
    return outages.filter(({ node }) => nodes.includes(node)).map(({ fromMs }) => fromMs);
  return events
    .filter(({ kind, node }) => kind === 'killed' && nodes.includes(node))
    .map(({ timeNs }) => timeNs / 1e6);
}

function victimsOf({ evidence, nodes }: FaultRecord): readonly string[] {
  const lists = VICTIM_FIELDS.map((field) => namesIn(evidence[field]).filter((node) => nodes.includes(node)));
  return lists.find((list) => list.length > 0) ?? nodes;
}
