/**
 * Validates disk calls. An invalid argument is a bug in the program, so it throws and is not reported as an
 * I/O error.
 */
import { assert } from '../core/errors.ts';

const NAME_LENGTH_MAX = 200;

/** The disk is one flat directory, and no name may escape it. */
export function checkFileName(file: string): void {
  const isFlat = file !== '' && file !== '.' && file !== '..' && !/[/\\\0]/.test(file);
  // The messages are built only on failure: the simulator makes these checks at every disk call.
  if (!isFlat || file.length > NAME_LENGTH_MAX)
    assert(false, `${JSON.stringify(file)} is no name for a file`);
}

export function checkOffset(offset: number): void {
  if (!Number.isSafeInteger(offset) || offset < 0) assert(false, `${offset} is no place in a file`);
}
