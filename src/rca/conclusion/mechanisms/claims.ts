/**
 * The test that every diagnosis passes before it is worded. A stage looks only at the calls that it expects
 * to matter, so its claims are tested here against everything that the run has recorded.
 *
 * For example, a stage finds that a worker's `BLPOP jobs 0` failed, and claims that the worker made no such
 * call again before the final read. If the recording has one in that period, even for another purpose, the
 * diagnosis is rejected. If it has one only after the read, the sentence gives that time instead of "never".
 */
import { type Call, NEVER } from './calls.ts';
import type { CauseEvent, Diagnosis } from './diagnosis.ts';
import type { Recording, Request } from './recording.ts';
import { hasWord, mentions } from './suspects.ts';

type OmissionEvent = Extract<CauseEvent, { kind: 'omission' }>;

/** Undefined if a claim fails. */
export function verified(run: Recording, found: Diagnosis): Diagnosis | undefined {
  if (!found.events.every((event) => isRecorded(run, event))) return undefined;
  const request = run.requestOf({ operation: found.operation?.index });
  const events: CauseEvent[] = [];
  for (const event of found.events) {
    const checked = event.kind === 'omission' ? verifiedOmission(run, event, request) : event;
    if (checked === undefined) return undefined;
    events.push(checked);
  }
  return { ...found, events, main: events[found.events.indexOf(found.main)] ?? found.main };
}

/** Whether this run has the step that the event cites. The run before shrinking has other steps. */
function isRecorded(run: Recording, event: CauseEvent): boolean {
  const { node, action, operation } = event;
  if (operation !== undefined && run.requestOf({ operation: operation.index }) === undefined) return false;
  const connections = (peer: string) =>
    [...run.connections.values()].filter((each) => each.node === node && each.peer === peer);
  switch (event.kind) {
    case 'call':
    case 'reply':
      return run.callsOf(node, action - 1, action + 1).some(({ peer }) => peer === event.peer);
    case 'file':
      return run.fileActions(node, action - 1, action + 1).length > 0;
    case 'response':
      return run.requests.some((each) => each.node === node && each.responded === action);
    case 'overlap':
      return run.requests.some((each) => each.node === node && each.received === action);
    case 'crash':
      return run.crashOf(node, action - 1, action + 1)?.how === event.how;
    case 'loss':
      return run.actions[action]?.kind === 'power-loss';
    case 'disconnect':
    case 'unused':
      return connections(event.peer).some(({ ended }) => ended === action);
    case 'reconnect':
      return connections(event.peer).some(({ opened }) => opened === action);
    case 'omission':
      // "Again" cites an earlier call.
      if (event.what === 'call' && event.basis === 'before')
        return run.callsOf(node, -1, event.at + 1).some(({ shape }) => shape === event.shape);
      return run.actions[action] !== undefined;
    case 'expiry':
      return run.actions[action] !== undefined;
  }
}

function verifiedOmission(run: Recording, event: OmissionEvent, request?: Request): CauseEvent | undefined {
  const moments = occurrences(run, event, request).filter(
    (at) => at > (event.since ?? event.at) && at < NEVER,
  );
  if (moments.some((at) => at < event.until)) return undefined;
  return moments.length === 0 ? event : { ...event, untilMs: run.msAt(event.until) };
}

/** The moments of the whole run at which the node did what the event denies. */
function occurrences(run: Recording, event: OmissionEvent, request: Request | undefined): number[] {
  const { node } = event;
  const calls = run.callsOf(node, -1, NEVER);
  const sentAt = (matches: (call: Call) => boolean): number[] =>
    calls.filter(matches).map(({ sent }) => sent);
  const hasValue = (call: Call): boolean => mentions(call, request?.value);
  // Other requests make the same calls for their own data.
  const isForRequest = (call: Call): boolean =>
    request === undefined ||
    call.operation === request.index ||
    (call.operation === undefined && hasValue(call));
  const connections = [...run.connections.values()].filter(
    (each) => each.node === node && 'peer' in event && each.peer === event.peer,
  );
  switch (event.what) {
    case 'call':
      return sentAt((call) => call.shape === event.shape && (event.basis === 'before' || isForRequest(call)));
    case 'write':
      return [
        ...sentAt((call) => call.kind === 'write' && isForRequest(call)),
        ...fileWritesWith(run, node, request),
      ];
    case 'store':
      return [
        ...calls.filter((call) => call.kind !== 'read' && hasValue(call)).map(({ received }) => received),
        ...fileWritesWith(run, node, request),
      ];
    case 'end':
      return calls
        .filter(({ sent }) => sent === event.action)
        .map((call) => call.transaction?.end?.received ?? NEVER);
    case 'read':
      // The reads of a native program are not recorded, so it may have made one at once.
      if (run.native.has(node)) return [event.at + 1];
      return run
        .fileActions(node, -1, NEVER)
        .flatMap(({ call, paths, at }) => (call === 'read' && paths[0] === event.file ? at : []));
    case 'ask': {
      // The query of a concurrent request is no query for this read.
      const isOfOther = (call: Call): boolean =>
        (run.requestOf(call)?.responded ?? event.until) !== event.until;
      return sentAt(
        (call) =>
          call.peer === event.peer && (call.kind === 'read' || call.isOpaque === true) && !isOfOther(call),
      );
    }
    case 'relay':
      return calls
        .filter((call) => call.peer === event.peer && hasValue(call))
        .map(({ received }) => received);
    case 'use':
      return sentAt((call) => call.peer === event.peer && (call.kind !== 'other' || call.isOpaque === true));
    case 'reconnect':
      return connections.map(({ opened }) => opened);
    case 'notice': {
      const dead = connections.findLast(({ opened }) => opened < event.at);
      return [...connections.map(({ opened }) => opened), dead?.ended ?? NEVER];
    }
  }
}

/** The file writes of a native program are not among the calls. */
function fileWritesWith(run: Recording, node: string, request: Request | undefined): number[] {
  if (!run.native.has(node)) return [];
  return run
    .fileActions(node, request?.received ?? -1, NEVER)
    .filter(
      ({ call, data }) => call === 'write' && hasWord(Buffer.from(data ?? []).toString(), request?.value),
    )
    .map(({ at }) => at);
}
