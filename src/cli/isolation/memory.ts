/** Decides whether a history may exhaust the heap, and words the refusal of one that does. */
import path from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { isHistoryFile } from '../../engine/history-source.ts';
import type { ReadProgress } from '../../store/read-progress.ts';
import { FILES } from '../../store/run-directory.ts';
import { findRun } from '../../store/run-list.ts';
import { historyFiles, plainSizeOf, STANDARD_INPUT } from '../../store/text-source.ts';
import { grouped, plural } from '../../text/format.ts';

const MB = 1024 * 1024;
/** A generous bound on the bytes of heap that a check needs for each byte of its input. */
const EXPANSION_MAX = 100;

/** The size of a pipe or of a compressed file is not known in advance, so either counts as large. */
export function mayExhaustHeap(names: readonly string[], runsDir: string): boolean {
  try {
    const files = names.flatMap((name) =>
      isHistoryFile(name) ? historyFiles(name) : [path.join(findRun(name, runsDir), FILES.history)],
    );
    const bytes = files.reduce((sum, file) => sum + (plainSizeOf(file) ?? Infinity), 0);
    return bytes * EXPANSION_MAX > getHeapStatistics().heap_size_limit;
  } catch {
    // Loading the history reports the error.
    return false;
  }
}

export function tooLargeMessage(
  names: readonly string[],
  progress: ReadProgress | undefined,
  isRead: boolean,
): string {
  const subject = names.map((name) => (name === STANDARD_INPUT ? 'standard input' : name)).join(' + ');
  const { lineCount = 0, charCount = 0 } = progress ?? {};
  const size = `${grouped(Math.ceil(charCount / MB))} MB`;
  // A JSON array may be one long line.
  const amount = lineCount > 1 ? `${plural(lineCount, 'line')} (${size})` : size;
  // Progress is counted for each file, so it does not give the size of a merged history.
  const scope = names.length > 1 ? ' of the last file' : '';
  const when = isRead ? `during the check, after all ${amount}` : `after ${amount}`;
  return `${subject} is too large: memory ran out ${when}${scope} had been read.`;
}

/** `limit` says whose memory ran out. */
export function memoryAdvice(limit: 'heap' | 'machine'): string {
  if (limit === 'machine')
    return 'The check was killed with SIGKILL, which usually means that the machine or container needs more memory.';
  const suggestedMb = 2 ** Math.round(Math.log2((4 * getHeapStatistics().heap_size_limit) / MB));
  return `Raise Node's heap limit, for example with NODE_OPTIONS=--max-old-space-size=${suggestedMb} (in MB).`;
}
