/**
 * Restores a state into a running group, either a new one or the original. It stages the state in parts and
 * then swaps it in. Nothing changes before the swap.
 */
import { BadInputError, type Capture } from '../../../src/index.ts';
import type { Caller } from '../caller.ts';
import { unrelated } from './backup-file.ts';
import { type GroupIdentity, replace, stage } from './replaceable.ts';

/** No snapshot has this index, so no incremental snapshot can build on the restored state. */
export const NO_INDEX: number = Number.MAX_SAFE_INTEGER;

export interface Restoration {
  /** A capture of the inner state machine, without sessions. */
  readonly capture: Capture;
  /** The name of the source group. */
  readonly group: string;
  /** Overwrite the data of a group with a different name. */
  readonly force: boolean;
}

/** `name` must be unique among restores. Calls `done` with null on success. */
export function restore(
  caller: Caller,
  { capture, group, force, identity, name }: Restoration & { identity: GroupIdentity; name: string },
  done: (error: BadInputError | null) => void,
): void {
  if (identity.isUsed && identity.group !== group && !force) {
    const { code, message } = unrelated(group, identity.group);
    done(new BadInputError(code, `${message}; to overwrite it, add '{"force": true}'`));
    return;
  }
  const interrupted = () =>
    new BadInputError('restore-disturbed', 'another restore is in progress: try again');
  const next = (ordinal: number) => {
    const part = capture.next();
    const command = part === null ? replace(name, ordinal) : stage(name, ordinal, part);
    caller.command(command, (response) => {
      if (response === null || response[0] === 0) done(interrupted());
      else if (part === null) done(null);
      else next(ordinal + 1);
    });
  };
  next(0);
}
