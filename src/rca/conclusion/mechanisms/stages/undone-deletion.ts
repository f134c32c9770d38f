/**
 * A program may commit a write by deleting a file, as SQLite does with its rollback journal. If a power
 * failure brings that file back, the program undoes the write, although the write itself was synced.
 */
import type { Diagnosis } from '../diagnosis.ts';
import { crashEvent, diagnosis, eventAt, fileEvent, responseEvent } from '../events.ts';
import { erases } from '../file-copies.ts';
import { firstOf, type Journey } from '../journey.ts';
import type { Crash, FileAction, Recording } from '../recording.ts';
import { mayBeMissed } from '../suspects.ts';

/** A file that had been deleted, and that the power failure at the moment `at` has brought back. */
interface RevivedFile {
  readonly path: string;
  readonly at: number;
}

export function undoneDeletion(journey: Journey): Diagnosis | undefined {
  const { run, request, observer } = journey;
  if (!mayBeMissed(journey)) return undefined;
  const crashes = run.crashes.filter(({ at }) => at > request.responded && at < observer.responded);
  return firstOf(crashes, (crash) =>
    firstOf(revivedFiles(run, crash), (file) => rollback(journey, crash, file)),
  );
}

function revivedFiles(run: Recording, crash: Crash): RevivedFile[] {
  return run.actions.slice(crash.at, run.nextStart(crash)).flatMap((action, i) => {
    if (action.kind !== 'power-loss' || action.node !== crash.node) return [];
    const revived = action.losses.filter(({ before, after }) => before === null && after !== null);
    return revived.map(({ path }) => ({ path, at: crash.at + i }));
  });
}

/**
 * The request ended with the deletion of the file. After the crash, the node overwrote synced bytes of that
 * request, and then discarded the file again. A temporary file that merely reappears shows neither step.
 */
function rollback(
  { run, request, observer }: Journey,
  crash: Crash,
  file: RevivedFile,
): Diagnosis | undefined {
  const { node } = crash;
  const deletion = run
    .fileActions(node, request.received, request.responded)
    .findLast((action) => action.call === 'unlink' && erases(action, file.path));
  const recovery = run.fileActions(node, file.at, observer.responded);
  const discard = recovery.find((action) => erases(action, file.path));
  if (deletion === undefined || discard === undefined) return undefined;
  const syncedWrites = run.fileWrites
    .filter((each) => each.node === node && each.path !== file.path && each.synced && !each.lost)
    .filter(({ order }) => order > request.received && order < deletion.at)
    .map(({ order }) => run.fileActionAt(order));
  const undoing = recovery.find(
    (action) => action.at < discard.at && syncedWrites.some((write) => overwrites(action, write)),
  );
  if (undoing === undefined) return undefined;
  return diagnosis(['durable', 'missing'], request, [
    fileEvent(run, deletion.at),
    responseEvent(run, request),
    crashEvent(run, crash),
    eventAt(run, node, file.at, { kind: 'loss', file: run.fileName(node, file.path), what: 'deletion' }),
    fileEvent(run, undoing.at),
  ]);
}

/** Whether the action replaced or cut off some bytes of the write. */
function overwrites({ call, paths, offset = 0, data, bytes, error }: FileAction, write: FileAction): boolean {
  if (error !== undefined || paths[0] !== write.paths[0]) return false;
  const start = write.offset ?? 0;
  const end = start + (write.data?.length ?? 0);
  if (call === 'write') return offset < end && offset + (data?.length ?? 0) > start;
  return bytes !== undefined && bytes < end;
}
