/** Finds the suite that has stored a run, for the links of the run's report. */
import path from 'node:path';
import * as v from 'valibot';
import { RUNS_DIR, SUITE_FILES } from '../core/runs-layout.ts';
import type { SuiteLinks } from '../views/report.ts';
import { failureTitle, mainReport } from '../views/suite-failure.ts';
import { readContained } from './contained-file.ts';

/** From a run directory to that of its suite. */
const UP = '../..';

/** Both become links, so neither may leave the suite directory or carry a URL scheme. */
const id = v.pipe(v.string(), v.regex(/^\w[\w.-]*$/));
const report = v.nullable(v.pipe(v.string(), v.regex(/^\w[\w.-]*(\/\w[\w.-]*)*$/)));

/** What tells the `suite.json` of a suite directory from a user's file of that name. */
export const SUITE_HEAD = v.object({ name: v.string(), provenance: v.object({ startedAt: v.string() }) });
const OUTCOME = v.object({
  cells: v.array(v.object({ failure: v.nullish(id), report: v.optional(report) })),
  failures: v.array(
    v.object({
      id,
      sameAs: v.exactOptional(id),
      checker: v.string(),
      type: v.string(),
      reason: v.string(),
      headline: v.exactOptional(v.string()),
      report,
      shrunk: v.nullable(v.object({ report })),
    }),
  ),
});

/** Undefined if the run belongs to no suite. The order of the failures is known once the suite has ended. */
export function suiteLinksOf(runDir: string): SuiteLinks | undefined {
  const suiteDir = path.resolve(runDir, UP);
  const ownDir = `${RUNS_DIR}/${path.basename(path.resolve(runDir))}`;
  if (path.join(suiteDir, ownDir) !== path.resolve(runDir)) return undefined;
  const head = readIfValid(suiteDir, SUITE_FILES.head, SUITE_HEAD);
  if (head === null) return undefined;
  const suite = { name: head.name, startedAt: head.provenance.startedAt, href: `${UP}/index.html` };
  const { cells = [], failures = [] } = readIfValid(suiteDir, SUITE_FILES.outcome, OUTCOME) ?? {};
  const isOwn = (file: string | null | undefined): boolean => path.posix.dirname(file ?? '') === ownDir;
  const cell = cells.find((each) => isOwn(each.report));
  const own =
    failures.find((each) => isOwn(each.report) || isOwn(each.shrunk?.report)) ??
    failures.find((each) => each.id === cell?.failure);
  const bugs = failures.filter(({ sameAs }) => sameAs === undefined);
  const index = bugs.findIndex((each) => each.id === (own?.sameAs ?? own?.id));
  if (index < 0 || bugs.length === 1) return suite;
  const next = bugs[index + 1];
  return {
    ...suite,
    href: `${suite.href}#${bugs[index]!.id}`,
    position: { number: index + 1, count: bugs.length },
    ...(next && {
      next: { title: failureTitle(next), href: `${UP}/${mainReport(next) ?? `index.html#${next.id}`}` },
    }),
  };
}

/** Null if the file is missing or damaged. */
export function readIfValid<S extends v.GenericSchema>(
  dir: string,
  name: string,
  schema: S,
): v.InferOutput<S> | null {
  try {
    return v.parse(schema, JSON.parse(readContained(dir, name) ?? 'null'));
  } catch {
    return null;
  }
}
