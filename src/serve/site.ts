/**
 * The content of each page, by path: `index`, `scenarios`, `scenarios/ID`, `compare`, and for each run
 * `runs/NAME/index` and `runs/NAME/previous`. The router renders it as HTML or JSON.
 */
import { BadInputError } from '../core/errors.ts';
import type { FaultSource } from '../core/faults/faults.ts';
import type { Scenario } from '../core/scenario.ts';
import { containedPath } from '../store/contained-file.ts';
import { isMissing } from '../store/file-errors.ts';
import { FILES, LATEST } from '../store/run-directory.ts';
import { readResult, readScenario } from '../store/stored-run.ts';
import type { RunProgress, RunSummary } from '../views/run-summary.ts';
import type { PageLocation, SitePage, SuiteSummary } from '../views/site.ts';
import { comparisonOf, type Side } from './comparison.ts';
import { LiveRun } from './live-run.ts';
import { filesOf } from './run-files.ts';
import type { RunIndex } from './run-index.ts';
import { alarmOf, groupOf, groupsOf, previousOf, worstFirst } from './scenario-groups.ts';
import { facetsOf, selectRuns } from './selection.ts';
import { ownSuite, type SuiteDirectory, suiteDirectories } from './suite-directories.ts';
import { latestSuites } from './suites.ts';

const PAGE_RUNS = 100;

export interface SiteOptions {
  readonly index: RunIndex;
  /** Looks up nemeses by name, to determine which faults are active. */
  readonly nemeses: (names: readonly string[]) => Promise<readonly FaultSource[]>;
  /** For a static export: one page lists all runs and filters in the browser. */
  readonly isStatic?: boolean;
  /** The suites directly in this directory are shown too. */
  readonly searchedDir?: string | undefined;
}

export class Site {
  readonly index: RunIndex;
  readonly #nemeses: SiteOptions['nemeses'];
  readonly #isStatic: boolean;
  readonly #searchedDir: string | undefined;
  readonly #live = new Map<string, LiveRun>();

  constructor({ index, nemeses, isStatic = false, searchedDir }: SiteOptions) {
    this.index = index;
    this.#nemeses = nemeses;
    this.#isStatic = isStatic;
    this.#searchedDir = searchedDir;
  }

  suites(): SuiteSummary[] {
    return latestSuites(this.index.runsDir, this.#searchedDir);
  }

  /** By the name in its URL. */
  suiteDirectory(name: string): SuiteDirectory | undefined {
    return suiteDirectories(this.index.runsDir, this.#searchedDir).find((each) => each.name === name);
  }

  locationOf(parts: readonly string[]): PageLocation {
    const { runsDir } = this.index;
    const root = '../'.repeat(Math.max(0, parts.length - 1));
    return { root, isStatic: this.#isStatic, runsDir, suite: ownSuite(runsDir)?.name };
  }

  /** Null if there is no such page. A damaged run yields an error page that names the file. */
  async page(parts: readonly string[], query: URLSearchParams): Promise<SitePage | null> {
    try {
      return await this.#page(parts, query);
    } catch (thrown) {
      if (!(thrown instanceof BadInputError)) throw thrown;
      if (thrown.code === 'no-such-run') return null;
      return { kind: 'trouble', title: 'This run cannot be read', sentence: thrown.message };
    }
  }

  async #page(parts: readonly string[], query: URLSearchParams): Promise<SitePage | null> {
    const [first, second, third] = parts;
    if (parts.length === 1) return this.#top(first!, query);
    if (parts.length === 2 && first === 'scenarios') return this.#scenario(second!);
    if (parts.length !== 3 || first !== 'runs') return null;
    const run = this.run(second!);
    if (run === undefined) return null;
    if (third === 'index') return this.#run(run);
    const previous = third === 'previous' ? previousOf(this.index.runs(), run) : null;
    return previous === null ? null : this.#comparison(previous, run);
  }

  /** By name, or `latest`. */
  run(name: string): RunSummary | undefined {
    return name === LATEST ? this.index.runs()[0] : this.index.run(name);
  }

  #top(name: string, query: URLSearchParams): SitePage | null {
    const runs = this.index.runs();
    switch (name) {
      case 'index':
        return this.#runs(query);
      case 'scenarios':
        return { kind: 'scenarios', groups: worstFirst(groupsOf(runs)) };
      case 'compare':
        return this.#chosen(query.getAll('run'));
      default:
        return null;
    }
  }

  #runs(query: URLSearchParams): SitePage {
    const runs = this.index.runs();
    const pageRuns = this.#isStatic ? Number.POSITIVE_INFINITY : PAGE_RUNS;
    const { all, ...selection } = selectRuns(runs, query, pageRuns);
    return {
      kind: 'runs',
      selection,
      alarm: alarmOf(all, runs),
      running: all.filter(({ isRunning }) => isRunning),
      suites: this.suites(),
      ...(this.#isStatic ? { facets: all.map(facetsOf) } : {}),
    };
  }

  #scenario(id: string): SitePage | null {
    const group = groupOf(this.index.runs(), id);
    return group === undefined ? null : { kind: 'scenario', group };
  }

  async #run(run: RunSummary): Promise<SitePage> {
    const { scenario, result } = this.#sideOf(run);
    return {
      kind: 'run',
      run,
      scenario,
      result,
      progress: run.valid === null ? await this.#progress(run, scenario) : null,
      files: filesOf(this.index.directoryOf(run)),
      previous: previousOf(this.index.runs(), run),
    };
  }

  #chosen(names: readonly string[]): SitePage {
    // Oldest first, whatever the order of selection.
    const [a, b, ...more] = names
      .flatMap((name) => this.run(name) ?? [])
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    if (a !== undefined && b !== undefined && more.length === 0) return this.#comparison(a, b);
    return {
      kind: 'trouble',
      title: 'Select two runs',
      sentence: 'A comparison needs exactly two runs.',
    };
  }

  #comparison(a: RunSummary, b: RunSummary): SitePage {
    return { kind: 'comparison', comparison: comparisonOf(this.#sideOf(a), this.#sideOf(b)) };
  }

  #sideOf(run: RunSummary): Side {
    const dir = this.index.directoryOf(run);
    return { run, scenario: readScenario(dir), result: readResult(dir) };
  }

  /** Null if the run has no history yet. */
  async #progress(run: RunSummary, scenario: Scenario): Promise<RunProgress | null> {
    const nemeses = await this.#nemeses(run.nemeses);
    const history = containedPath(this.index.directoryOf(run), FILES.history);
    const live = this.#live.get(run.name) ?? new LiveRun(history, scenario, nemeses);
    this.#live.set(run.name, live);
    try {
      return live.progress();
    } catch (thrown) {
      this.#live.delete(run.name);
      if (isMissing(thrown)) return null;
      throw thrown;
    }
  }
}
