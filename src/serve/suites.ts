/** Summarizes suite runs. */
import path from 'node:path';
import * as v from 'valibot';
import { SUITE_FILES } from '../core/runs-layout.ts';
import { verdict } from '../store/run-formats.ts';
import { readIfValid, SUITE_HEAD } from '../store/suite-links.ts';
import type { SuiteSummary } from '../views/site.ts';
import { mainReport } from '../views/suite-failure.ts';
import { entriesOf, type SuiteDirectory, suiteDirectories } from './suite-directories.ts';

/** Each request reads the outcomes of at most this many of the newest directories. */
const SCANNED_MAX = 100;

const SHARD = v.nullish(v.object({ number: v.number(), count: v.number() }));
const HEAD = v.object({ ...SUITE_HEAD.entries, shard: SHARD });
const REPORT = v.optional(v.nullable(v.string()), null);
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
  sameAs: v.exactOptional(v.string()),
  report: REPORT,
  shrunk: v.optional(v.nullable(v.object({ report: REPORT })), null),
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
export function latestSuites(runsDir: string, searchedDir?: string): SuiteSummary[] {
  const latest = new Map<string, SuiteSummary>();
  const finished = new Set<string>();
  // A name that the user has chosen, such as `night` or `previous`, says nothing about the order.
  const found = suiteDirectories(runsDir, searchedDir)
    .slice(0, SCANNED_MAX)
    .flatMap((directory) => summaryOf(directory) ?? [])
    .sort((a, b) => b.summary.startedAt.localeCompare(a.summary.startedAt));
  for (const { summary, isFinished } of found) {
    if (finished.has(summary.name)) continue;
    if (!latest.has(summary.name) || summary.valid === false) latest.set(summary.name, summary);
    if (isFinished || summary.valid === false) finished.add(summary.name);
  }
  return [...latest.values()];
}

function summaryOf({
  name: directory,
  dir,
}: SuiteDirectory): { summary: SuiteSummary; isFinished: boolean } | null {
  const [head, outcome] = [
    readIfValid(dir, SUITE_FILES.head, HEAD),
    readIfValid(dir, SUITE_FILES.outcome, OUTCOME),
  ];
  const known = outcome ?? (head && { ...head, ...head.provenance, ...verdictSoFar(dir) });
  if (known === null) return null;
  const { startedAt, valid } = known;
  const failures = known.failures.map(({ report: _, shrunk: __, ...failure }) => failure);
  const first = known.failures.find(({ acknowledged, sameAs }) => !acknowledged && sameAs === undefined);
  const report = first && mainReport(first);
  const latestRun = known.failures
    .flatMap(({ report, shrunk }) => [report, shrunk?.report])
    .flatMap((file) => (file ? path.posix.basename(path.posix.dirname(file)) : []))
    .sort()
    .at(-1);
  const links = { ...(report && { report }), ...(latestRun && { latestRun }) };
  // The verdict of a shard is not that of its suite.
  const shard = known.shard ?? head?.shard;
  const name = shard ? `${known.name}, shard ${shard.number} of ${shard.count}` : known.name;
  return { summary: { directory, name, startedAt, valid, ...links, failures }, isFinished: outcome !== null };
}

function verdictSoFar(dir: string): Pick<v.InferOutput<typeof OUTCOME>, 'valid' | 'failures'> {
  const failures = entriesOf(path.join(dir, SUITE_FILES.failures))
    .filter(({ name }) => name.endsWith('.json'))
    .flatMap(({ name }) => readIfValid(dir, path.join(SUITE_FILES.failures, name), FAILURE) ?? []);
  return { valid: failures.some(({ acknowledged }) => !acknowledged) ? false : 'unknown', failures };
}
