/** Stores the result of shrinking. A change of the code restarts the search, whose result may be larger. */
import type { Failure, Reproduction } from '../../core/reproduction.ts';
import { readContained, writeContained } from '../../store/contained-file.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { REPRODUCTION_FORMAT } from '../../store/run-formats.ts';
import { DamagedFileError, readStored } from '../../store/stored-json.ts';

const EARLIER = 'shrunk.earlier.json';

/** Returns the file's path. A smaller result that this one replaces is kept under another name. */
export function storeShrunk(dir: string, smallest: Reproduction, note: (text: string) => void): string {
  const earlier = readContained(dir, FILES.shrunk);
  const count = operationCount(earlier);
  if (count < smallest.plan.ops.length && count < operationCount(readContained(dir, EARLIER))) {
    writeContained(dir, EARLIER, earlier!);
    note(`an earlier ${FILES.shrunk} was smaller, and is kept as ${EARLIER}`);
  }
  return writeContained(dir, FILES.shrunk, reproductionText(smallest));
}

/** The failure for which a run has been shrunk. Shrinking replaces a damaged file, so that is no error. */
export function shrunkFailureIn(dir: string): Failure | undefined {
  try {
    return readStored(dir, FILES.shrunk, REPRODUCTION_FORMAT)?.failure;
  } catch (thrown) {
    if (thrown instanceof DamagedFileError) return undefined;
    throw thrown;
  }
}

/** Infinity for a file that is missing or damaged. */
function operationCount(text: string | null): number {
  try {
    return JSON.parse(text ?? '').plan.ops.length;
  } catch {
    return Infinity;
  }
}
