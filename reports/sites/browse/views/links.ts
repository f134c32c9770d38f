/** URLs relative to the page being rendered, so that they work on the server and on disk. */
import type { PageLocation, RunSummary } from '../../../../src/index.ts';

export interface Links {
  readonly isStatic: boolean;
  run(run: RunSummary): string;
  /** A file of a run, by its path. */
  file(run: RunSummary, path: string): string;
  scenario(id: string): string;
  suite(directory: string): string;
  /** The page that compares the selected runs; null in a static export. */
  readonly compare: string | null;
  /** The run list with this query. */
  runs(query: Readonly<Record<string, string>>): string;
}

export function linksFrom({ root, isStatic }: PageLocation): Links {
  const file = (run: RunSummary, path: string) =>
    `${root}runs/${[run.name, ...path.split(/[\\/]/)].map(encodeURIComponent).join('/')}`;
  return {
    isStatic,
    compare: isStatic ? null : `${root}compare.html`,
    run: (run) => file(run, 'index.html'),
    file,
    scenario: (id) => `${root}scenarios/${encodeURIComponent(id)}.html`,
    suite: (directory) => `${root}suites/${encodeURIComponent(directory)}/index.html`,
    runs: (query) => `${root}index.html?${new URLSearchParams(query)}`,
  };
}
