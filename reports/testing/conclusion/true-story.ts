/** Checks each fact of a story against the run, without the code that selected the facts. */
import { isDeepStrictEqual as isEqual } from 'node:util';
import { UNDONE_AT_ONCE } from '../../../src/core/faults/heal-waits.ts';
import { type FaultRecord, isFaultOfKind } from '../../../src/index.ts';
import type {
  ConclusionInput,
  Fact,
  FaultFact,
  LastResponse,
  OperationFact,
  Story,
} from '../../../src/rca/conclusion/facts.ts';
import { type PlainOp, PlainOps } from '../plain-ops.ts';

interface Run extends ConclusionInput {
  readonly witness: readonly PlainOp[];
  readonly failureMs: number;
  /** The faults that may have acted before the failure. */
  readonly earlier: readonly FaultRecord[];
}

/** For each field of a fact, a value that is truthy if the run bears the field out. */
type Claims = Readonly<Record<string, unknown>>;

/** Seconds and nanoseconds round differently. */
const ROUNDING_MS = 1e-6;

const isAt = (atMs: number, seconds = NaN): boolean => Math.abs(atMs - 1000 * seconds) < ROUNDING_MS;
const witnessOp = (op: number, { witness }: Run): PlainOp | undefined =>
  witness.find(({ index }) => index === op);
const recordedHits = ({ evidence }: FaultRecord): { atMs: number }[] =>
  [evidence.firstHit ?? [], evidence.laterHits ?? [], evidence.stalls ?? []].flat().map(Object);

/** Throws at the first field that is false. */
export function expectTrueStory(story: Story, input: ConclusionInput): void {
  const witness = new PlainOps(input.history).all.filter(({ index }) => input.anomaly.ops.includes(index));
  const failureMs = provenMs(input, witness) + ROUNDING_MS;
  const hasActed = (fault: FaultRecord): boolean =>
    (fault.effectCount > 0 || fault.untilMs === null) && (recordedHits(fault)[0]?.atMs ?? 0) <= failureMs;
  const earlier = input.faults.filter(
    (each) => each.atMs <= failureMs && (input.isMinimal || hasActed(each)),
  );
  const run = { ...input, witness, failureMs, earlier };
  const verify = (subject: object, claims: Claims): void => {
    for (const [field, holds] of Object.entries(claims))
      if (!holds) throw new Error(`"${field}" is false, in: ${JSON.stringify(subject)}`);
  };
  for (const fact of story.facts) {
    verify(fact, factClaims(fact, run));
    verify(fact, { atMs: fact.atMs <= failureMs || (fact.kind === 'fault' && fact.isTimeBound) });
  }
  if (story.response !== undefined) verify(story.response, responseClaims(story.response, run));
  // No earlier fault is passed over beside another, except on the strength of experiments.
  const named = story.facts.flatMap((fact) => (fact.kind === 'fault' ? fact.record : []));
  const isExcused =
    run.nodes.length === 0 ||
    run.explanation ||
    run.confirmed ||
    (named.length === 0 && run.faults.length > 3 && !run.isMinimal) ||
    story.facts.some(({ kind }) => kind === 'faults');
  verify(story, {
    candidates:
      story.candidates.length > 0 ? isEqual(story.candidates, earlier) : isExcused || isEqual(named, earlier),
  });
}

function provenMs({ anomaly }: ConclusionInput, witness: readonly PlainOp[]): number {
  if (witness.length === 0 || anomaly.atNs !== undefined)
    return Object(anomaly.detail).atMs ?? (anomaly.atNs ?? Infinity) / 1e6;
  const last = witness.filter(
    ({ outcome, end }) => outcome !== 'info' && witness.every(({ index }) => index < end),
  );
  return 1000 * Math.max(...(last.length > 0 ? last : witness).map((op) => op.toS ?? op.fromS));
}

/** When the node became leader, if that is the last role that it has logged by this time. */
function leaderSinceMs(who: string, atMs: number, { logs }: Run): number | undefined {
  const role = logs.findLast(
    ({ node, text, timeNs }) => node === who && text.startsWith('became-') && timeNs / 1e6 <= atMs,
  );
  return role?.text.startsWith('became-leader') ? role.timeNs / 1e6 : undefined;
}

function factClaims(fact: Fact, run: Run): Claims {
  const { atMs } = fact;
  const isBeforeFaults = (ms: number): boolean => run.faults.every((fault) => fault.atMs > ms);
  switch (fact.kind) {
    case 'fault':
      return faultClaims(fact, run);
    case 'faults':
      return {
        records: isEqual(fact.records, run.earlier),
        atMs: atMs === run.earlier[0]?.atMs,
        areNecessary: run.isMinimal === true,
      };
    case 'no-fault':
      return { kind: isBeforeFaults(run.failureMs), isWholeRun: !fact.isWholeRun || run.faults.length === 0 };
    case 'election':
      return {
        node: leaderSinceMs(fact.node, atMs, run) === atMs,
        rival: !fact.rival || leaderSinceMs(fact.rival, atMs, run) !== undefined,
      };
    case 'step-down': {
      const { node, untilMs, lastSeenMs, isDemoted } = fact.term;
      const period = run.leaderships?.find((each) => each.node === node && (each.untilMs ?? 0) >= untilMs);
      return {
        term: period !== undefined && period.lastSeenMs === lastSeenMs && period.isDemoted === isDemoted,
      };
    }
    case 'operation':
      return operationClaims(fact, run);
    case 'overlap': {
      const [a, b] = fact.ops.map((op) => witnessOp(op, run));
      return { ops: a && b && a.index < b.index && b.index < a.end, atMs: isAt(atMs, b?.fromS) };
    }
    case 'violation': {
      const { checker, kind: _, ...anomaly } = fact.violation;
      const found = run.results.flatMap((each) => (each.checker === checker ? each.anomalies : []));
      return {
        violation: found.some((each) => isEqual(each, anomaly)),
        atMs: atMs === anomaly.atNs / 1e6,
        isBeforeFaults: !fact.isBeforeFaults || isBeforeFaults(atMs),
      };
    }
    case 'log':
      return { line: run.logs.includes(fact.line), atMs: atMs === fact.line.timeNs / 1e6 };
  }
}

function faultClaims(fact: FaultFact, run: Run): Claims {
  const { record, victims, leader, lastedMs, ownHit, file } = fact;
  const { f, nodes, atMs, evidence, effectCount } = record;
  const endMs = undoneMs(record, run);
  const value = [...run.history]
    .filter((op) => op.type === 'invoke' && op.f === f && op.timeNs / 1e6 === atMs)
    .map((op) => Object(op.value))
    .find((each) => `${each.nodes ?? ''}` === `${nodes}`);
  const affected = (effectCount > 0 && (evidence.killed ?? evidence.cut ?? evidence.paused)) || nodes;
  const isTested = run.explanation?.counterfactuals.some(
    ({ fault, withIt, without }) => fault.timeNs / 1e6 === atMs && withIt.failing > without.failing,
  );
  const hasFile = (node: string): boolean =>
    Object(evidence.damaged)[node]?.file === file!.path ||
    Object(evidence.crashedBefore)[node]?.trim() === `${file!.call} ${file!.path}`.trim();
  return {
    record: run.earlier.includes(record),
    value: isEqual(fact.value, value ?? {}),
    atMs: effectTimesMs(fact, run).includes(fact.atMs),
    victims: victims.every((node) => (affected as string[]).includes(node)),
    isConfirmed: fact.isConfirmed
      ? run.isMinimal || run.confirmed?.includes(record) || isTested
      : !run.isMinimal,
    leader: !leader || leaderSinceMs(leader, fact.atMs - ROUNDING_MS, run) !== undefined,
    lastedMs: lastedMs === undefined || (lastedMs === endMs - atMs && endMs <= run.failureMs),
    file: !file || victims.some(hasFile),
    ownHit:
      !ownHit ||
      (recordedHits(record).includes(ownHit.hit) &&
        isEqual(ownHit.value, value) &&
        sendersAt(fact.atMs, run).includes(ownHit.operation!)),
  };
}

/** A fault ends with its heal, apart from the time that the heal waits for nodes which it has not started. */
function undoneMs(record: FaultRecord, { history, isSimulated }: Run): number {
  const { atMs, untilMs, healedBy, evidence } = record;
  const heal = [...history].find(
    ({ type, f, timeNs }) => type !== 'invoke' && f === healedBy && timeNs / 1e6 === untilMs,
  );
  if (heal === undefined || !isFaultOfKind(record, ...UNDONE_AT_ONCE)) return untilMs ?? Infinity;
  const invokedMs = history.timeNsAt(history.pairOf(heal.index)) / 1e6;
  return Math.max(atMs, invokedMs, isSimulated ? 0 : untilMs! - Number(evidence.startupMs ?? 0));
}

/** A step fault and a crash point take effect some time after their injection. */
function effectTimesMs({ record, ownHit, victims, isTimeBound }: FaultFact, run: Run): number[] {
  const { events = [], outages = [] } = run;
  if (record.evidence.crashed === undefined || record.untilMs === null)
    return [(ownHit?.hit ?? recordedHits(record)[0] ?? record).atMs];
  return [
    ...(isTimeBound ? [record.untilMs] : []),
    ...outages.filter(({ node }) => victims.includes(node)).map(({ fromMs }) => fromMs),
    ...events
      .filter(({ kind, node }) => kind === 'killed' && victims.includes(node))
      .map(({ timeNs }) => timeNs / 1e6),
  ];
}

/** The operations that caused the latest request of each connection that carried data at this time. */
function sendersAt(atMs: number, { actions = [] }: Run): number[] {
  const sends = actions.flatMap((each) => (each.kind === 'send' && each.timeNs / 1e6 <= atMs ? each : []));
  return sends
    .filter(({ timeNs }) => timeNs / 1e6 === atMs)
    .flatMap((sent) => [sent, sends.findLast((each) => each.isOpener && each.connection === sent.connection)])
    .flatMap((sent) => sent?.operation ?? []);
}

function operationClaims({ op, atMs, retry, error, isRetried, missed }: OperationFact, run: Run): Claims {
  const [first, again] = [witnessOp(op, run), witnessOp(retry ?? -1, run)];
  const sent = (run.steps?.steps ?? []).filter((step) => step.kind === 'message' && step.operation === op);
  const isRepeated =
    first && again && again.index > first.end && again.f === first.f && isEqual(again.value, first.value);
  const completion = first?.outcome === 'info' && error !== undefined ? run.history.op(first.end) : undefined;
  return {
    op: first,
    error: error === (completion?.message || completion?.error),
    atMs: isAt(atMs, first?.toS),
    retry: retry === undefined || isRepeated,
    isRetried: !isRetried || sent.filter(({ lanes }) => !run.nodes.includes(lanes[0]!)).length > 1,
    missed: !missed || (sent.includes(missed) && (missed.receivedMs ?? Infinity) > atMs),
  };
}

function responseClaims({ op, node, isLocal, isOldValue }: LastResponse, run: Run): Claims {
  const served = witnessOp(op, run);
  if (served?.outcome !== 'ok') return { op: false };
  const delivered = run.messages?.filter(({ from, arrivesNs }) => from === node && arrivesNs !== null);
  return {
    node: node === served.node,
    isLocal:
      !isLocal || delivered?.every(({ sentNs }) => sentNs / 1e9 < served.fromS || sentNs / 1e9 > served.toS!),
    isOldValue: !isOldValue || run.witness.some(({ end }) => end < op),
  };
}
