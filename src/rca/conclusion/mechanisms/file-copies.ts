/** Follows a write to a file through renames, erasures and power failures. */
import type { FileLoss } from '../../../core/program-action.ts';
import type { CauseEvent } from './diagnosis.ts';
import { eventAt } from './events.ts';
import type { FileAction, Recording } from './recording.ts';

/** What became of the bytes of one write. They survive unless there is an erasure or a loss. */
export interface Copy {
  readonly write: FileAction;
  /** The file's last name, and the rename that gave it that name. */
  readonly path: string;
  readonly rename: FileAction | undefined;
  readonly erasure: FileAction | undefined;
  readonly loss: CauseEvent | undefined;
}

export function hasSurvived({ erasure, loss }: Copy): boolean {
  return erasure === undefined && loss === undefined;
}

/** Whether the action emptied, deleted or replaced the file at this path. */
export function erases({ call, paths, bytes, error }: FileAction, path: string | undefined): boolean {
  return (
    error === undefined && paths.at(-1) === path && (call === 'unlink' || call === 'rename' || bytes === 0)
  );
}

export function followedCopy(run: Recording, written: number, until: number): Copy {
  const write = run.fileActionAt(written);
  const { lost, keptBytes } = run.fileWrites.find(({ order }) => order === written) ?? {};
  let path = write.paths[0]!;
  const naming = run
    .fileActions(write.node, -1, written)
    .findLast((each) => erases(each, path) && each.bytes !== 0);
  let rename = naming?.call === 'rename' ? naming : undefined;
  let erasure: FileAction | undefined;
  for (let at = written + 1; at < Math.min(until, run.actions.length); at++) {
    const action = run.actions[at]!;
    if (action.node !== write.node) continue;
    if (action.kind === 'file' && erasure === undefined) {
      const call = { ...action, at };
      if (erases(call, path)) erasure = call;
      else if (call.call === 'rename' && call.paths[0] === path && !call.error)
        [path, rename] = [call.paths[1]!, call];
    }
    if (action.kind !== 'power-loss') continue;
    const change = action.losses.find((each) => each.path === path);
    // A power failure can also undo an erasure.
    if (change !== undefined && stillHolds(change, write)) erasure = undefined;
    else if (erasure === undefined && (lost?.order === at || change?.isNameLost)) {
      const ofWrite = keptBytes ? 'part' : change?.isNameLost ? 'write-and-name' : 'write';
      const ofName = change?.after === null ? 'name' : 'rename';
      const what = lost?.order === at ? ofWrite : ofName;
      const file = run.fileName(write.node, path);
      const loss = eventAt(run, write.node, at, {
        kind: 'loss',
        file,
        what,
        newDirectory: change?.revertedDirectory,
      });
      return { write, path, rename, erasure, loss };
    }
  }
  return { write, path, rename, erasure, loss: undefined };
}

function stillHolds({ after }: FileLoss, { data, offset = 0 }: FileAction): boolean {
  return after !== null && data!.every((byte, i) => after[offset + i] === byte);
}
