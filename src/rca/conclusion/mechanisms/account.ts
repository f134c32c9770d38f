/** When no stage is known to have gone wrong: the last steps of the data, without naming a cause. */
import { type Call, isApplied, isSameData, isSameStatement } from './calls.ts';
import type { Diagnosis } from './diagnosis.ts';
import { callEvent, crashEvent, diagnosis, fileEvent, type Optional, overlapEvent } from './events.ts';
import { basisOf, type Journey, omittedWrite, representative } from './journey.ts';
import type { Crash } from './recording.ts';
import { attributedEvent, fruitlessRead } from './stages/truncation.ts';

/** An account of some writes among many would suggest that these are to blame. */
const SUSPECTS_MAX = 2;
const READS_MAX = 2;

export function accountOf(journeys: readonly Journey[]): Diagnosis | undefined {
  const [journey, other] = journeys;
  if (journey === undefined || journeys.length > SUSPECTS_MAX) return undefined;
  const { run, observer, request } = journey;
  const writes = journeys.flatMap((each) => {
    const last = each.trail.findLast((call) => call.kind === 'write' && !call.isVoid) ?? each.hops[0];
    return last ? representative(each, last) : [];
  });
  const [write] = writes;
  if (write === undefined) return undefined;
  const events = writes.map((call) => callEvent(run, call));
  const crash =
    run.crashOf(write.node, write.sent, observer.responded) ??
    run.crashOf(write.peer, write.sent, observer.responded);
  if (crash !== undefined)
    return diagnosis(['unknown', 'unknown'], request, [...events, ...aroundCrash(journey, write, crash)]);
  const basis = basisOf(
    run,
    write,
    (call) => call.kind === 'read' && call.operation === write.operation && isSameData(call, write),
  );
  const empty = fruitlessRead(run, observer);
  const query = basis ?? observer.calls.findLast(({ kind }) => kind === 'read');
  return diagnosis(['unknown', 'unknown'], request, [
    query && callEvent(run, query),
    ...events,
    empty && attributedEvent(run, empty),
    overlapEvent(run, request, other?.request),
  ]);
}

/** What the node changed last before the crash, and what it read back afterwards. */
function aroundCrash(journey: Journey, write: Call, crash: Crash): Optional[] {
  const { run, observer } = journey;
  const { node, at } = crash;
  const moved = run
    .fileActions(node, write.sent, at)
    .findLast(({ call, error }) => (call === 'rename' || call === 'unlink') && !error);
  const last = run
    .callsOf(node, write.sent, at)
    .findLast((call) => isApplied(call) && !isSameStatement(call, write));
  const reads = run
    .callsOf(node, at, observer.responded)
    .filter(
      (call) =>
        call.kind === 'read' && !call.isRejected && (call.protocol === 'file' || isSameData(call, write)),
    );
  const firstReads = reads.filter((call) => call === reads.find(({ shape }) => shape === call.shape));
  return [
    moved && !run.native.has(node) ? fileEvent(run, moved.at) : last && callEvent(run, last),
    crashEvent(run, crash),
    node === write.node && omittedWrite(journey, node, at),
    ...firstReads.slice(0, READS_MAX).map((call) => callEvent(run, call)),
  ];
}
