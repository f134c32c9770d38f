/** URLs relative to the page being rendered, so that they work on the server and on disk. */
import type { PageLocation, RunSummary } from '../../../../src/index.ts';

export interface Links {
  readonly isStatic: boolean;
  run(run: RunSummary): string;
  /** A file of a run, by its path. */
  file(run: RunSummary, path: string): string;
  scenario(id: string): string;
  /** A file of a suite; by default its page. */
  suite(directory: string, path?: string): string;
  /** The page that compares the selected runs; null in a static export. */
  readonly compare: string | null;
  /** The run list with this query. */
  runs(query: Readonly<Record<string, string>>): string;
}

export function linksFrom({ root, isStatic, suite: ownSuite }: PageLocation): Links {
  const url = (top: string, name: string, path: string) =>
    `${root}${top}/${[name, ...path.split(/[\\/]/)].map(encodeURIComponent).join('/')}`;
  const suite = (directory: string, path = 'index.html') => url('suites', directory, path);
  // A report's links to its suite are relative to the suite's directory.
  const file = (run: RunSummary, path: string) =>
    ownSuite !== undefined && path === 'report.html'
      ? suite(ownSuite, `runs/${run.name}/${path}`)
      : url('runs', run.name, path);
  return {
    isStatic,
    compare: isStatic ? null : `${root}compare.html`,
    run: (run) => file(run, 'index.html'),
    file,
    scenario: (id) => `${root}scenarios/${encodeURIComponent(id)}.html`,
    suite,
    runs: (query) => `${root}index.html?${new URLSearchParams(query)}`,
  };
}
