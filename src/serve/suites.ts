/** Finished suite runs. They are stored in `runs/suites`, each with its failing runs. */
import { lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';
import * as v from 'valibot';
import { readContained } from '../store/contained-file.ts';
import { verdict } from '../store/run-formats.ts';
import type { SuiteSummary } from '../views/site.ts';

export const SUITES = 'suites';
/** Each request reads the outcomes of at most this many of the newest directories. */
const SCANNED_MAX = 100;

const OUTCOME = v.object({
  name: v.string(),
  startedAt: v.string(),
  valid: verdict,
  failures: v.array(
    v.object({ subject: v.string(), type: v.string(), reason: v.string(), isNew: v.boolean() }),
  ),
});

/** The latest finished run of each suite, newest first. */
export function latestSuites(runsDir: string): SuiteSummary[] {
  const latest = new Map<string, SuiteSummary>();
  for (const directory of directoryNames(runsDir).sort().reverse().slice(0, SCANNED_MAX)) {
    const outcome = v.safeParse(OUTCOME, outcomeIn(path.join(runsDir, SUITES, directory)));
    if (outcome.success && !latest.has(outcome.output.name))
      latest.set(outcome.output.name, { directory, ...outcome.output });
  }
  return [...latest.values()];
}

/** Null if there is no such suite run. */
export function suiteDirectory(runsDir: string, name: string): string | null {
  return directoryNames(runsDir).includes(name) ? path.join(runsDir, SUITES, name) : null;
}

/** Skips links: they may lead anywhere. */
function directoryNames(runsDir: string): string[] {
  const parent = path.join(runsDir, SUITES);
  if (lstatSync(parent, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const entries = readdirSync(parent, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Null if the suite has not finished, or the file is damaged. */
function outcomeIn(dir: string): unknown {
  try {
    return JSON.parse(readContained(dir, 'outcome.json') ?? 'null');
  } catch {
    return null;
  }
}
