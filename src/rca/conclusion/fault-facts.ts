/** Chooses the faults that a conclusion names. It singles one out only if the evidence does. */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import {
  type ConclusionInput,
  type Fact,
  type FaultFact,
  type Fields,
  fieldsOf,
  namesIn,
  type Story,
} from './facts.ts';
import type { Leadership } from './leadership.ts';
import { endMsOf, type Scope } from './scope.ts';

/** More faults than this are counted by kind. */
const NAMED_MAX = 3;
/** The same limit for faults that are only near the witness. */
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

export function faultFacts(
  input: ConclusionInput,
  scope: Scope,
  leadership: Leadership,
): Pick<Story, 'facts' | 'otherFaults'> {
  const { faults, isMinimal = false } = input;
  const injected = faults.filter(({ atMs }) => atMs <= scope.untilMs);
  if (injected.length === 0)
    return { facts: [{ kind: 'no-fault', atMs: 0, isWholeRun: faults.length === 0 }], otherFaults: [] };
  // Many faults count their effects when they are healed.
  const earlier = injected.filter((each) => isMinimal || each.effectCount > 0 || each.untilMs === null);
  const named = earlier.length <= NAMED_MAX ? earlier : isMinimal ? [] : nearWitness(earlier, input, scope);
  if (named.length === 0 && earlier.length > 0) {
    const summary: Fact = {
      kind: 'faults',
      atMs: earlier[0]!.atMs,
      records: earlier,
      areNecessary: isMinimal,
    };
    return { facts: [summary], otherFaults: [] };
  }
  const facts = named.map((record) => factOf(record, input, scope));
  return {
    facts: facts.map((fact) => ({ ...fact, leader: leadership.soleLeaderAt(fact.atMs) })),
    otherFaults: earlier.filter((each) => !named.includes(each)),
  };
}

/** The few faults that touch the witness's nodes and period; none if there are many. */
function nearWitness(
  faults: readonly FaultRecord[],
  { history }: ConclusionInput,
  scope: Scope,
): FaultRecord[] {
  const near = faults.filter((fault) => {
    if ((fault.untilMs ?? Infinity) < scope.fromMs - AFTERMATH_MS) return false;
    const touched = [...victimsOf(fault), ...namesIn([injectedValue(history, fault).links].flat(2))];
    return scope.nodes.length === 0 || touched.some((node) => scope.nodes.includes(node));
  });
  if (near.length <= NEAR_MAX) return near;
  const [first] = scope.ops;
  if (first === undefined || history.outcomeOf(first) !== 'ok') return [];
  const crash = near.find(({ atMs, evidence }) => {
    const gapMs = atMs - endMsOf(history, first);
    const isOfServer = namesIn(evidence.killed ?? evidence.cut).includes(history.nodeOf(first) ?? '');
    return isOfServer && gapMs >= 0 && gapMs <= COINCIDENT_MS;
  });
  return crash === undefined ? [] : [crash];
}

function factOf(record: FaultRecord, { history, events = [] }: ConclusionInput, scope: Scope): FaultFact {
  const { atMs, untilMs } = record;
  const victims = victimsOf(record);
  const fact = { kind: 'fault', atMs, record, victims, value: injectedValue(history, record) } as const;
  if (record.evidence.crashed === undefined || untilMs === null)
    return { ...fact, lastedMs: untilMs !== null && untilMs < scope.untilMs ? untilMs - atMs : undefined };
  // The record of a crash point has the time at which it was armed, not that of the crash.
  const crash = events.findLast(({ kind, node, timeNs }) => {
    return kind === 'killed' && victims.includes(node) && timeNs / 1e6 >= atMs && timeNs / 1e6 <= untilMs;
  });
  return { ...fact, atMs: crash ? crash.timeNs / 1e6 : untilMs, isTimeBound: !crash || victims.length > 1 };
}

function victimsOf({ evidence, nodes }: FaultRecord): readonly string[] {
  const lists = VICTIM_FIELDS.map((field) => namesIn(evidence[field]).filter((node) => nodes.includes(node)));
  return lists.find((list) => list.length > 0) ?? nodes;
}

/** Finds the invocation by binary search, since a run's history is in time order. */
function injectedValue(history: History, { atMs, f, nodes }: FaultRecord): Fields {
  let [low, high] = [0, history.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (history.timeNsAt(middle) / 1e6 < atMs) low = middle + 1;
    else high = middle;
  }
  for (let i = low; i < history.length && history.timeNsAt(i) / 1e6 === atMs; i++) {
    if (history.isClient(i) || history.typeAt(i) !== 'invoke' || history.fAt(i) !== f) continue;
    const value = fieldsOf(history.valueAt(i));
    if (namesIn(value.nodes).join() === nodes.join()) return value;
  }
  return {};
}
