/** Recognizes acknowledged data that was not durable when its node crashed. */
import type { FileLoss, ProgramAction } from '../../../core/program-action.ts';
import type { FileWrite } from '../../steps/file-steps.ts';
import { appliedAt, type Call, decidingCall, isApplied, NEVER } from './calls.ts';
import { reference } from './citations.ts';
import { erasureText, type FileAction, fileActions, siteOfAction } from './files.ts';
import { cited, crashText, firstOf, later, lineOf, nameOf, type Sentences, siteOf } from './phrases.ts';
import type { Crash, Recording } from './recording.ts';
import { isObserved, mayBeMissed, mentions, type Suspect } from './suspects.ts';

/** A power failure undid a write to a file. */
export function unsyncedWrite(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  if (!mayBeMissed(suspect)) return null;
  const writes = trail.filter((call) => call.protocol === 'file' && isApplied(call));
  return firstOf(writes, (call) => {
    const { node, resource, sent } = call;
    const write = run.fileWrites.find(({ order }) => order === sent)!;
    const { path: written, synced, lost } = write;
    const failure = powerLossAfter(run, node, sent);
    if (failure < 0 || failure > observer.responded) return null;
    const whose = node === request.node ? 'its' : `${node}'s`;
    const acknowledged = `${request.node} acknowledged ${nameOf(request)}`;
    const power = `${node} lost power${failure > request.responded ? ` ${later(run, request.responded, failure)}` : ''}`;
    if (lost !== undefined)
      return [
        `${acknowledged} before ${whose} write to ` +
          `${written === resource ? resource : `${written}, which it renames to ${resource},`} was synced${siteOf(run, call)}.`,
        `${power}, and ${lossText(write)}.`,
      ];
    const loss = lossesAt(run, failure).find(({ path, isNameLost }) => isNameLost && path === resource);
    if (loss === undefined || synced === undefined) return null;
    const after = fileActions(run, node, sent, failure);
    // The older file that came back may be the one with this write.
    if (
      loss.after !== null &&
      (contains(loss.after, run.actions[sent]!) || loss.file !== fileOf(run.actions[sent]!))
    )
      return null;
    const rename = after.find(({ call, paths }) => call === 'rename' && paths[1] === resource);
    if ((rename?.at ?? sent) > request.responded) return null;
    // The sync is missing after the rename that put the file in place, which may lie far before the write.
    const earlier = rename || loss.revertedDirectory !== undefined ? undefined : namingRename(run, call);
    const step = rename
      ? renameText(rename)
      : `write to ${earlier ? '' : 'the new file '}${resource}${siteOf(run, call)}`;
    const cause =
      loss.revertedDirectory === undefined
        ? `the directory was not synced${earlier ? ` after the ${renameText(earlier)}` : ''}`
        : `the directory ${loss.revertedDirectory} was new, and its parent was not synced`;
    return [`${acknowledged} after ${whose} ${step}, but ${cause}.`, `${power}, and ${lostNameText(loss)}.`];
  });
}

/** Returns the rename that gave the written file its name, unless the file was created under that name. */
function namingRename(run: Recording, { node, resource, sent }: Call): FileAction | undefined {
  const last = fileActions(run, node, -1, sent).findLast(
    ({ call, paths, error }) => /^(rename|exchange|unlink)$/.test(call) && !error && paths.includes(resource),
  );
  return last?.call === 'rename' && last.paths[1] === resource ? last : undefined;
}

function renameText(rename: FileAction): string {
  return `rename of ${rename.paths.join(' to ')}${siteOfAction(rename)}`;
}

function lostNameText({ path, after }: FileLoss): string {
  return after === null ? `${path} was gone` : `an older ${path} came back`;
}

function lossText({ keptBytes }: FileWrite): string {
  return `that write was ${keptBytes ? 'partly ' : ''}lost`;
}

/** A power failure tore a write, and the restarted node wrote the missing data right behind the fragment. */
export function appendedToFragment(suspect: Suspect): Sentences {
  const { run, request, trail } = suspect;
  if (!mayBeMissed(suspect)) return null;
  const torn = run.fileWrites.filter(({ keptBytes }) => keptBytes !== undefined);
  return firstOf(torn, ({ node, path, order, lost, keptBytes }) => {
    const [fragment, ...after] = fileActions(run, node, order - 1, NEVER);
    const next = after.find(
      ({ at, call, paths, bytes }) =>
        at > lost!.order &&
        paths.includes(path) &&
        (/^(write|rename|exchange|unlink)$/.test(call) || bytes !== undefined),
    );
    const call = trail.find((each) => each.sent === next?.at && isApplied(each));
    const crash = run.crashes.find((each) => each.node === node && each.at > order);
    if (!call || crash?.how !== 'lost power' || next!.offset !== fragment!.offset! + keptBytes!) return null;
    return [
      `${crashText(run, crash)}, which left only the first ${keptBytes} of the ${fragment!.data!.length} bytes ` +
        `of a write to ${path}${siteOfAction(fragment!)}.`,
      `After its restart, it appended ${nameOf(request)} directly to that fragment${siteOf(run, call)}.`,
    ];
  });
}

function fileOf(action: ProgramAction): number | undefined {
  return action.kind === 'file' ? action.file : undefined;
}

function contains(content: Uint8Array, write: ProgramAction): boolean {
  return write.kind === 'file' && write.data!.every((byte, i) => content[write.offset! + i] === byte);
}

/** Returns the moment of the node's next power failure, or -1. */
function powerLossAfter(run: Recording, node: string, from: number): number {
  return run.actions.findIndex((each, at) => at > from && each.kind === 'power-loss' && each.node === node);
}

function lossesAt(run: Recording, moment: number): readonly FileLoss[] {
  const action = run.actions[moment];
  return action?.kind === 'power-loss' ? action.losses : [];
}

/** A later rewrite of the file destroyed the write. */
export function destroyedFile(suspect: Suspect): Sentences {
  const { run, observer, trail } = suspect;
  if (!mayBeMissed(suspect)) return null;
  return firstOf(trail.filter(({ protocol }) => protocol === 'file').filter(isApplied), (write) => {
    const crashes = run.crashes.filter(
      ({ node, at }) => node === write.node && at > write.sent && at < observer.responded,
    );
    return firstOf(crashes, (crash) => brokenRewrite(run, crash, write.resource, write.sent));
  });
}

/** A node exited while it was starting, after a crash had damaged one of its files. */
export function damagedAtStart(run: Recording): Sentences {
  const exit = run.crashes.find(({ how }) => how === 'exited');
  const crash = exit && run.crashes.findLast(({ node, at }) => node === exit.node && at < exit.at);
  if (exit === undefined || crash === undefined || run.native.has(exit.node)) return null;
  if (
    run.requests.some(
      ({ node, responded }) => node === exit.node && responded > crash.at && responded < exit.at,
    )
  )
    return null;
  const path =
    fileActions(run, exit.node, crash.at, exit.at).findLast(({ call }) => call === 'read')?.paths[0] ??
    fileActions(run, exit.node, -1, crash.at).at(-1)?.paths.at(-1);
  if (path === undefined) return null;
  return brokenRewrite(run, crash, path, -1) ?? tornWrite(run, crash, path);
}

function tornWrite(run: Recording, crash: Crash, path: string): Sentences {
  const write = fileActions(run, crash.node, -1, crash.at).findLast(
    ({ call, paths, data }) => call === 'write' && data && paths[0] === path,
  );
  const lost = run.fileWrites.find(({ order }) => order === write?.at)?.lost;
  const left = lost && lossesAt(run, lost.order).find((loss) => loss.path === path)?.after;
  if (!write || !left || left.length <= write.offset!) return null;
  return [
    `${crashText(run, crash)}, before its write to ${path}${siteOfAction(write)} was synced, ` +
      `which left a torn record in the file.`,
  ];
}

function brokenRewrite(run: Recording, crash: Crash, path: string, from: number): Sentences {
  const { node } = crash;
  const actions = fileActions(run, node, from, crash.at);
  const start = actions.findLast(
    ({ call, paths, bytes, error }) =>
      paths.at(-1) === path && !error && (call === 'rename' || call === 'unlink' || bytes === 0),
  );
  if (start === undefined) return null;
  const writes = run.fileWrites.filter(
    (write) => write.node === node && write.order > from && write.order < crash.at,
  );
  const site = siteOfAction(start);
  if (start.call === 'rename') {
    const lost = writes.findLast((write) => write.path === start.paths[0] && write.order < start.at)?.lost;
    if (!lost || lossesAt(run, lost.order).some((loss) => loss.path === path && loss.isNameLost)) return null;
    return [
      `${node} renamed ${start.paths[0]} to ${path}${site} before the new content was synced.`,
      `${crashText(run, crash)}, which left ${path} incomplete.`,
    ];
  }
  const emptied = `${node} ${start.call === 'unlink' ? 'deleted' : 'truncated'} ${path}`;
  // A log is emptied on purpose when a snapshot has its content.
  const previous = writes.findLast(({ order }) => order < start.at);
  if (previous !== undefined && previous.path !== path) {
    if (previous.lost === undefined) return lostSnapshot(run, crash, previous, start);
    return [
      `${emptied}${site} before its write to ${previous.path}${reference(previous.order)} was synced.`,
      `${crashText(run, crash)}, and ${lossText(previous)}.`,
    ];
  }
  const rewrites = writes.filter(({ order }) => order > start.at);
  const failed = actions.find(({ at, error, paths }) => at > start.at && error && paths[0] === path);
  if (failed)
    return [
      `${emptied} in place${site}, and its ${failed.call} of the new content failed with ${failed.error}${reference(failed.at)}.`,
      `${crashText(run, crash)}.`,
    ];
  if (rewrites.length > 0 && !rewrites.some(({ lost }) => lost)) return null;
  return [
    `${emptied}${site}, which held earlier writes.`,
    `${crashText(run, crash)}, before the new content was ${rewrites.length === 0 ? 'written' : 'synced'}.`,
  ];
}

/** The node emptied its log when the content of its snapshot was durable, but the snapshot's name was not. */
function lostSnapshot(run: Recording, crash: Crash, snapshot: FileWrite, erasure: FileAction): Sentences {
  const { node, how } = crash;
  if (how !== 'lost power') return null;
  const rename = fileActions(run, node, snapshot.order, erasure.at).find(
    ({ call, paths, error }) => call === 'rename' && paths[0] === snapshot.path && !error,
  );
  const path = rename?.paths[1] ?? snapshot.path;
  const loss = lossesAt(run, powerLossAfter(run, node, erasure.at)).find((each) => each.path === path);
  if (!loss?.isNameLost || loss.revertedDirectory !== undefined) return null;
  if (loss.after !== null && contains(loss.after, run.actions[snapshot.order]!)) return null;
  const step = rename ? renameText(rename) : `write to the new file ${path}${reference(snapshot.order)}`;
  return [
    `${node} ${erasureText(erasure)} after its ${step}, but the directory was not synced.`,
    `${crashText(run, crash)}, and ${lostNameText(loss)}.`,
  ];
}

/** A store confirmed a write, and crashed before it had the write on disk. */
export function volatileStore(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  if (!mayBeMissed(suspect)) return null;
  const writes = trail.filter(
    (call) => call.protocol !== 'file' && appliedAt(call) < observer.received && call.change !== 'removes',
  );
  const observed = writes.filter((call) => isObserved(suspect, call));
  // Data that a worker has taken from a queue no longer depends on that queue.
  const last = (observed.length > 0 ? observed : writes).slice(-1).filter(({ change }) => change !== 'takes');
  return firstOf(last, (write) => {
    const { peer, received, answered } = decidingCall(write);
    const crash = run.crashOf(peer, answered, observer.responded);
    if (crash === undefined || writes.some(({ node }) => node === peer)) return null;
    const own = run.fileWrites.filter(
      ({ node, order }) => node === peer && order > received && order < crash.at,
    );
    const lost = own.find((each) => each.lost !== undefined && each.lost.order < observer.responded);
    if (own.some(({ synced }) => (synced?.order ?? NEVER) < crash.at) || (own.length > 0 && !lost))
      return null;
    const state = lost ? `syncing ${fileName(lost.path)}` : 'writing it to disk';
    return [
      `${peer} confirmed ${write.transaction ? 'the commit of ' : ''}` +
        `${cited(run, write)} before ${state}${asynchronousCommit(run, write)}.`,
      `${request.node} acknowledged ${nameOf(request)}, and ${crashText(run, crash)}, before the data was durable.`,
    ];
  });
}

/** A number says nothing without the directories up to the first named one, as in `base/5/16384`. */
function fileName(path: string): string {
  if (path.includes('pg_wal/')) return 'its WAL';
  const parts = path.split('/');
  const named = parts.findLastIndex((part) => !/^\d/.test(part));
  return parts.slice(Math.max(named, 0)).join('/');
}

function asynchronousCommit(run: Recording, write: Call): string {
  const isOff = run
    .callsOf(write.node, -1, decidingCall(write).sent)
    .some(({ connection, traits }) => connection === write.connection && traits?.disablesSynchronousCommit);
  return isOff ? ', with synchronous_commit off' : '';
}

/** The node crashed before it had written or forwarded the data. */
export function onlyInMemory(suspect: Suspect): Sentences {
  const { run, request, observer, trail, hasId } = suspect;
  const { node, received, responded } = request;
  const crash = run.crashOf(node, responded, observer.responded);
  if (!mayBeMissed(suspect) || crash === undefined || trail.some(({ kind }) => kind !== 'read')) return null;
  const acknowledged = `${node} acknowledged ${nameOf(request)}`;
  const crashed = `${node} ${crash.how} ${later(run, responded, crash.at)}`;
  const mayCarry = (call: Call) =>
    call.kind !== 'read' && (!hasId || mentions(call, request.value) || /…|^0x/.test(call.data));
  const outputs = run
    .callsOf(node, received, crash.at)
    .filter((call) => call.received !== NEVER && mayCarry(call));
  const writes = run.fileWrites.filter(
    (write) => write.node === node && write.order > received && write.order < crash.at,
  );
  if (outputs.some(({ protocol }) => protocol !== 'file')) return null;
  if (writes.length > 0 && writes.every(({ lost }) => lost))
    return [
      `${acknowledged} before its write to ${writes[0]!.path} was synced` +
        `${lineOf(run.actions[writes[0]!.order]!.stack)}${reference(writes[0]!.order)}.`,
      `${crashed}, and ${lossText(writes[0]!)}.`,
    ];
  if ((run.native.has(node) ? writes : outputs).length > 0) return null;
  return [
    `${acknowledged}${lineOf(request.stack)} without having written it to disk or to another node.`,
    `${crashed}, and had still not stored it.`,
  ];
}
