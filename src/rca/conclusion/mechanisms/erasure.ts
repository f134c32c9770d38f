/** Follows an acknowledged write to the later step that removed or replaced its data. */
import { appliedAt, type Call, decidingCall, isApplied, isSameData, isWholeWrite } from './calls.ts';
import { reference } from './citations.ts';
import { contentOf, erasureText, type FileAction, fileActions, isErasure, pathOf } from './files.ts';
import { cited, crashText, firstOf, nameOf, type Sentences, siteOf, timeOf } from './phrases.ts';
import type { Crash, Recording } from './recording.ts';
import { isObserved, mayBeMissed, mentions, type Suspect } from './suspects.ts';

/** A node emptied, deleted or renamed the file with the write, and a crash took the copy in memory. */
export function erasedFile(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  const write = trail.findLast((call) => call.protocol === 'file' && isApplied(call));
  if (!mayBeMissed(suspect) || write === undefined) return null;
  const { node, sent } = write;
  const crash = run.crashOf(node, sent, observer.responded);
  const actions = fileActions(run, node, sent, observer.responded);
  const erasure = erasureOf(suspect, write, actions);
  if (crash === undefined || erasure === undefined) return null;
  const others = run
    .callsOf(node, -1, observer.responded)
    .filter((call) => call.protocol === 'file' && isApplied(call))
    .filter((call) => call.sent > erasure.at || pathOf(call) !== pathOf(write));
  if (others.some((call) => call.sent > sent && mayContain(suspect, call))) return null;
  const wrote = `${node} wrote ${nameOf(request)} to ${pathOf(write)}${siteOf(run, write)}`;
  if (erasure.at > crash.at)
    return [
      `${wrote}, and ${crash.how} at ${timeOf(run, crash.at)}.`,
      `After its restart, it ${erasureText(erasure)}.`,
    ];
  const erased = `${wrote}, and then ${erasureText(erasure)}.`;
  if (erasure.call === 'rename')
    return [erased, `${crashText(run, crash)}, and did not read ${erasure.paths[1]} after its restart.`];
  const snapshot = others.findLast((call) => call.sent < crash.at && call.change === 'replaces');
  if (snapshot === undefined) return [erased, `${crashText(run, crash)}.`];
  return [
    erased,
    `When ${crashText(run, crash)}, its last write to ${pathOf(snapshot)}${siteOf(run, snapshot)} ` +
      `had been ${contentOf(snapshot)}.`,
  ];
}

/** A rename is harmless if the node reads the file by its new name. */
function erasureOf({ run }: Suspect, write: Call, actions: readonly FileAction[]): FileAction | undefined {
  const erasure = actions.find((each) => each.paths[0] === pathOf(write) && isErasure(each));
  if (erasure?.call !== 'rename') return erasure;
  const isLater = ({ at }: FileAction) => at > erasure.at;
  const isUsed = actions.some((each) => isLater(each) && each.paths[0] === erasure.paths[1]);
  // A temporary file is renamed as a part of its own request.
  const isTemporary = write.change === 'replaces' && run.requestOf(erasure) === run.requestOf(write);
  return isUsed || isTemporary || !run.hasRestarted(write.node, erasure.at) ? undefined : erasure;
}

/** A sum contains an update without showing its value, and a long text is cut. */
function mayContain({ hasId, request }: Suspect, call: Call): boolean {
  return hasId ? mentions(call, request.value) || /…|^0x/.test(call.data) : /\d/.test(call.data);
}

/** The last write that the observer should have seen in a database or another service. */
export function storedWrite(suspect: Suspect): Call | undefined {
  if (!mayBeMissed(suspect)) return undefined;
  return suspect.trail.findLast(
    (call) =>
      call.protocol !== 'file' &&
      call.change !== 'removes' &&
      call.change !== 'takes' &&
      appliedAt(call) < suspect.observer.received &&
      (isObserved(suspect, call) || suspect.observer.calls.some((each) => isSameData(each, call))),
  );
}

export function storedText({ run, request }: Suspect, write: Call): string {
  return `${write.node} stored ${nameOf(request)} with ${cited(run, write)}`;
}

/** A later statement deleted, trimmed or replaced the same data. */
export function erasedData(suspect: Suspect): Sentences {
  const { run, request, observer, symptom, trail } = suspect;
  const write = storedWrite(suspect);
  if (write === undefined) return null;
  const isHarmful = (call: Call): boolean => {
    if (call.change === 'removes') return !call.isZero;
    if (call.change !== 'replaces' || !isWholeWrite(call) || trail.includes(call)) return false;
    if (suspect.hasId && mentions(call, request.value)) return false;
    // A client's later update is meant to replace the value.
    const cause = run.requestOf(call);
    return cause === undefined || cause.isRead || cause.responded < request.received;
  };
  const erasure = run.calls.findLast(
    (call) =>
      isSameData(call, write) &&
      appliedAt(call) > appliedAt(write) &&
      appliedAt(call) < observer.received &&
      isHarmful(call),
  );
  if (erasure === undefined || (symptom !== 'missing' && erasure.change === 'removes' && !observer.isRead))
    return null;
  return [
    `${storedText(suspect, write)}.`,
    `At ${timeOf(run, erasure.sent)}, ${erasure.node} ran ${cited(run, erasure)} on the same data.`,
  ];
}

/** A database discarded the write while it recovered from a crash. */
export function erasedInRecovery(suspect: Suspect): Sentences {
  const { run, observer } = suspect;
  const write = storedWrite(suspect);
  const crash = write && run.crashOf(write.peer, appliedAt(write), observer.received);
  if (write === undefined || crash === undefined) return null;
  const schema = run.calls.find(
    ({ traits, peer }) =>
      peer === write.peer &&
      traits?.definedTables.some(({ name, isUnlogged }) => isUnlogged && name === write.resource),
  );
  const erasure = recoveryErasure(run, write, crash);
  if (schema === undefined && erasure === undefined) return null;
  const table = schema ? `, in a table that was created as UNLOGGED${siteOf(run, schema)}` : '';
  const erased = erasure ? `, and after its restart, it ${erasure}` : '';
  return [`${storedText(suspect, write)}${table}.`, `${crashText(run, crash)}${erased}.`];
}

/** Recovery ends when the database first confirms a call. */
function recoveryErasure(run: Recording, write: Call, crash: Crash): string | undefined {
  const { peer, received } = write;
  const ready = run.calls.find(
    (call) => call.peer === peer && call.sent > crash.at && call.reply !== '' && !call.isRejected,
  );
  const erasures = fileActions(run, peer, crash.at, ready?.answered ?? crash.at).filter(
    (each) => isErasure(each) && each.call !== 'rename',
  );
  const written = fileActions(run, peer, received, decidingCall(write).answered).filter(
    ({ call }) => call === 'write',
  );
  const [text] =
    firstOf(written, ({ paths, at }) => {
      const erasure = erasures.find((each) => each.paths[0] === paths[0]);
      return erasure
        ? [`${erasureText(erasure)}, which it had written for that statement${reference(at)}`]
        : null;
    }) ?? [];
  return text;
}
