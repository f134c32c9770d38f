/**
 * What the seeds of a suite covered. A result lists only the functions and `catch` blocks about which it has
 * news, so the results stay small, and any of them can be resumed or merged.
 */
import { type FileCoverage, NEVER } from '../../core/code-coverage.ts';
import { displayPath } from '../../text/format.ts';
import type { SuiteCodeCoverage, SuiteOutcome } from '../../views/suite.ts';
import { CoverageTotals } from '../coverage/coverage-totals.ts';
import { subjectOf } from './failure-kind.ts';
import type { CodeSite, UnitResult } from './unit.ts';

const UNREACHED_LISTED_MAX = 200;

export class CodeSites {
  readonly #sites = new Map<string, CodeSite>();

  constructor(results: readonly UnitResult[]) {
    for (const { sites = [] } of results) for (const site of sites) this.#add(site);
  }

  /** The sites that were never loaded before, or have run for the first time. */
  newsIn(code: readonly FileCoverage[]): CodeSite[] {
    return code.flatMap(({ file: absolute, named, lines, firstRunNs }) => {
      const file = displayPath(absolute);
      return named
        .map(({ site, kind, name }) => ({
          file,
          line: lines[site]!,
          kind,
          name,
          ran: firstRunNs[site] !== NEVER,
        }))
        .filter((site) => this.#add(site));
    });
  }

  #add(site: CodeSite): boolean {
    const key = `${site.kind} ${site.line} ${site.name} ${site.file}`;
    const known = this.#sites.get(key);
    const isNews = known === undefined || (site.ran && !known.ran);
    if (isNews) this.#sites.set(key, site);
    return isNews;
  }

  summary(kind: CodeSite['kind']): SuiteCodeCoverage {
    const all = [...this.#sites.values()].filter((site) => site.kind === kind);
    const neverRan = all
      .flatMap(({ file, line, name, ran }) => (ran ? [] : { file, line, name }))
      .sort((a, b) => (a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1));
    const reached = all.length - neverRan.length;
    return { kind, total: all.length, reached, neverRan: neverRan.slice(0, UNREACHED_LISTED_MAX) };
  }
}

/** Code counts from `all` results, because a result that does not count may hold the news of a later one. */
export function coverageOf(
  counted: readonly UnitResult[],
  all: readonly UnitResult[],
): NonNullable<SuiteOutcome['coverage']> {
  const totals = new Map<string, CoverageTotals>();
  for (const { scenario, faultCoverage } of counted) {
    if (faultCoverage === undefined) continue;
    const subject = subjectOf(scenario);
    if (!totals.has(subject)) totals.set(subject, new CoverageTotals());
    totals.get(subject)!.add(faultCoverage);
  }
  const faults = [...totals].map(([subject, { summary }]) => {
    const { nemeses, missedPairs, isMostlyDown } = summary;
    return { subject, nemeses, missedPairs, isMostlyDown };
  });
  const sites = new CodeSites(all);
  return {
    faults,
    code: [sites.summary('function'), sites.summary('catch')].filter(({ total }) => total > 0),
  };
}
