/**
 * Describes a stored run that did not start. Such a run is `latest` like any other: its logs are often what
 * the user wants, and an earlier run must not silently take its place.
 */
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { quoted } from '../core/escaping/shell-word.ts';
import { FILES } from '../store/run-directory.ts';
import { runNames } from '../store/run-list.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { displayPath } from '../text/format.ts';

/** What happened, where its logs are, and which run the user may have meant. Undefined if it has started. */
export function failedStart({ dir, history, result }: StoredRun): string | undefined {
  const reason = result?.evidence?.notReady;
  if (history.length > 0 || (result !== null && reason === undefined)) return undefined;
  const what =
    reason === undefined
      ? 'has no operations: it did not start, or is still starting'
      : `did not start: ${reason}`;
  const logs = path.join(dir, FILES.logs);
  const earlier = earlierRun(dir);
  return [
    `${displayPath(dir)} ${what}`,
    ...(existsSync(logs) ? [`Its logs are in ${quoted(displayPath(logs))}`] : []),
    ...(earlier === undefined
      ? []
      : [`The last run with operations before it is ${quoted(displayPath(earlier))}`]),
  ].join('\n');
}

function earlierRun(dir: string): string | undefined {
  const parent = path.dirname(dir);
  const names = runNames(parent);
  return names
    .slice(names.indexOf(path.basename(dir)) + 1)
    .map((name) => path.join(parent, name))
    .find((each) => (statSync(path.join(each, FILES.history), { throwIfNoEntry: false })?.size ?? 0) > 0);
}
