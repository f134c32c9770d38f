/** A rewrite in place empties its file first, so a concurrent read may find nothing there. */
import { isApplied, NEVER } from '../calls.ts';
import type { CauseEvent, Diagnosis } from '../diagnosis.ts';
import { callEvent, diagnosis, fileEvent } from '../events.ts';
import { firstOf, type Journey } from '../journey.ts';
import { operationLabel } from '../labels.ts';
import type { FileAction, Recording, Request } from '../recording.ts';
import { mayBeMissed } from '../suspects.ts';

/** The observer found the write's file empty, or another request did and then replaced the file. */
export function truncated(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, hops } = journey;
  const write = hops.findLast(({ protocol }) => protocol === 'file');
  if (write === undefined || !mayBeMissed(journey)) return undefined;
  const emptyReadOf = (reader: Request | undefined): CauseEvent[] | undefined =>
    emptyRead(run, reader, write.resource, write.sent);
  const rewrites = run
    .callsOf(write.node, write.sent, observer.received)
    .filter((call) => call.resource === write.resource && call.change === 'replaces' && isApplied(call));
  const events =
    emptyReadOf(observer) ??
    firstOf(journey.symptom === 'missing' ? rewrites : [], (rewrite) =>
      emptyReadOf(run.requestOf(rewrite))?.concat(callEvent(run, rewrite)),
    );
  return events && { ...diagnosis(['finished', 'out-of-order'], request, events), name: 'truncated-file' };
}

/** A truncation after the moment `since`, the reader's empty read, and the write that refilled the file. */
export function emptyRead(
  run: Recording,
  reader: Request | undefined,
  path: string,
  since: number,
): CauseEvent[] | undefined {
  if (reader === undefined) return undefined;
  const { node, index, responded } = reader;
  const actions = run
    .fileActions(node, since, NEVER)
    .filter(({ paths, error }) => paths[0] === path && !error);
  const read = actions.findLast(
    ({ call, operation, at }) => call === 'read' && operation === index && at < responded,
  );
  if (read?.data?.length !== 0) return undefined;
  const emptied = actions.findLast(({ call, at }) => call === 'write' && at < read.at)?.at ?? since;
  const truncation = actions.find(({ bytes, at }) => bytes === 0 && at > emptied && at < read.at);
  if (truncation === undefined || truncation.operation === index) return undefined;
  // Without this write, the file may be a log that is meant to be empty after its compaction.
  const refill = actions.find(
    ({ call, operation, at }) => call === 'write' && operation === truncation.operation && at > read.at,
  );
  if (refill?.offset !== 0 || run.crashOf(node, truncation.at, refill.at)) return undefined;
  return [truncation, read, refill].map((action) => attributedEvent(run, action));
}

/** The request's last read of a file from which it got no data at all. Such a read is not among the calls. */
export function fruitlessRead(
  run: Recording,
  { node, index, received, responded }: Request,
): FileAction | undefined {
  const reads = run
    .fileActions(node, received, responded)
    .filter(({ call, operation, error }) => call === 'read' && operation === index && !error);
  const withData = new Set(reads.filter(({ data }) => data?.length !== 0).map(({ paths }) => paths[0]));
  return reads.findLast(({ paths }) => !withData.has(paths[0]));
}

export function attributedEvent(run: Recording, action: FileAction): CauseEvent {
  const request = run.requestOf(action);
  return { ...fileEvent(run, action.at), operation: request && operationLabel(request) };
}
