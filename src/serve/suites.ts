/** Suite runs. They are stored in `runs/suites`, each with its failing runs. */
import { type Dirent, lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';
import * as v from 'valibot';
import { readContained } from '../store/contained-file.ts';
import { verdict } from '../store/run-formats.ts';
import type { SuiteSummary } from '../views/site.ts';

export const SUITES = 'suites';
const FAILURES = 'failures';
/** Each request reads the outcomes of at most this many of the newest directories. */
const SCANNED_MAX = 100;

const SHARD = v.nullish(v.object({ number: v.number(), count: v.number() }));
const HEAD = v.object({ name: v.string(), shard: SHARD, provenance: v.object({ startedAt: v.string() }) });
const FAILURE = v.object({
  subject: v.string(),
  checker: v.exactOptional(v.string()),
  type: v.string(),
  reason: v.string(),
  headline: v.exactOptional(v.string()),
  conclusion: v.exactOptional(v.array(v.string())),
  isNew: v.boolean(),
  isRelapse: v.exactOptional(v.boolean()),
  mayBeAnotherBug: v.exactOptional(v.literal(true)),
  acknowledged: v.exactOptional(v.nullable(v.string())),
});
const OUTCOME = v.object({
  name: v.string(),
  shard: SHARD,
  startedAt: v.string(),
  valid: verdict,
  failures: v.array(FAILURE),
});

/**
 * The latest run of each suite, newest first. One without a readable outcome is invalid if it has stored a
 * failure, and otherwise unknown. An unknown run hides an earlier valid one, which no longer speaks for the
 * system, but not the failures of an earlier one.
 */
export function latestSuites(runsDir: string): SuiteSummary[] {
  const latest = new Map<string, SuiteSummary>();
  const finished = new Set<string>();
  for (const directory of directoryNames(runsDir).sort().reverse().slice(0, SCANNED_MAX)) {
    const found = summaryOf(runsDir, directory);
    if (found === null || finished.has(found.summary.name)) continue;
    const { summary, isFinished } = found;
    if (!latest.has(summary.name) || summary.valid === false) latest.set(summary.name, summary);
    if (isFinished || summary.valid === false) finished.add(summary.name);
  }
  return [...latest.values()];
}

function summaryOf(
  runsDir: string,
  directory: string,
): { summary: SuiteSummary; isFinished: boolean } | null {
  const dir = path.join(runsDir, SUITES, directory);
  const [head, outcome] = [read(dir, 'suite.json', HEAD), read(dir, 'outcome.json', OUTCOME)];
  const known = outcome ?? (head && { ...head, ...head.provenance, ...verdictSoFar(dir) });
  if (known === null) return null;
  const { startedAt, valid, failures } = known;
  // The verdict of a shard is not that of its suite.
  const shard = known.shard ?? head?.shard;
  const name = shard ? `${known.name}, shard ${shard.number} of ${shard.count}` : known.name;
  return { summary: { directory, name, startedAt, valid, failures }, isFinished: outcome !== null };
}

function verdictSoFar(dir: string): Pick<SuiteSummary, 'valid' | 'failures'> {
  const failures = entriesOf(path.join(dir, FAILURES))
    .filter(({ name }) => name.endsWith('.json'))
    .flatMap(({ name }) => read(dir, path.join(FAILURES, name), FAILURE) ?? []);
  return { valid: failures.some(({ acknowledged }) => !acknowledged) ? false : 'unknown', failures };
}

/** Null if there is no such suite run. */
export function suiteDirectory(runsDir: string, name: string): string | null {
  return directoryNames(runsDir).includes(name) ? path.join(runsDir, SUITES, name) : null;
}

function directoryNames(runsDir: string): string[] {
  const entries = entriesOf(path.join(runsDir, SUITES));
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Follows no link: it may lead anywhere. */
function entriesOf(dir: string): Dirent[] {
  if (lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return readdirSync(dir, { withFileTypes: true });
}

/** Null if the file is missing or damaged. */
function read<S extends v.GenericSchema>(dir: string, name: string, schema: S): v.InferOutput<S> | null {
  try {
    return v.parse(schema, JSON.parse(readContained(dir, name) ?? 'null'));
  } catch {
    return null;
  }
}
