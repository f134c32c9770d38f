/** Writes the site as static files, for example as a CI artifact. The runs' files are copied into it. */

import path from 'node:path';
import { BadInputError, FaultlineError, messageOf } from '../core/errors.ts';
import { SUITES_DIR } from '../core/runs-layout.ts';
import { copyFiles, listFiles, writeContained } from '../store/contained-file.ts';
import { createDirectory } from '../store/create-directory.ts';
import { isMissing } from '../store/file-errors.ts';
import { checkOutput, isSameFile, outputError } from '../store/output-file.ts';
import type { SitePage } from '../views/site.ts';
import { jsonOf, type Render } from './router.ts';
import { groupsOf, previousOf } from './scenario-groups.ts';
import type { Site } from './site.ts';
import { isSuite, publishedFiles } from './suite-directories.ts';

/** The names that the export itself writes into each run's directory. */
const PAGE_NAMES = /^(index|previous)\.(html|json)/;

export interface SiteExport {
  /** Must be static. */
  readonly site: Site;
  readonly directory: string;
  readonly render: Render;
}

export interface DamagedRun {
  readonly run: string;
  readonly message: string;
}

/** A run that cannot be read gets an error page and is returned; it does not stop the export. */
export async function exportSite(request: SiteExport): Promise<DamagedRun[]> {
  const { site, directory } = request;
  checkDestination(request);
  createDirectory(directory);
  const runs = site.index.runs();
  const damaged: DamagedRun[] = [];
  for (const run of runs) {
    const dir = site.index.directoryOf(run);
    const index = ['runs', run.name, 'index'];
    try {
      const files = listFiles(dir).filter((name) => !PAGE_NAMES.test(name));
      copyFiles(dir, directory, path.join('runs', run.name), files);
      const page = await exportPage(request, index);
      if (page?.kind === 'trouble') damaged.push({ run: dir, message: page.sentence });
      if (previousOf(runs, run) !== null) await exportPage(request, ['runs', run.name, 'previous']);
    } catch (thrown) {
      // Deleted during the export.
      if (isMissing(thrown)) continue;
      // A failure of the destination, such as a full disk, is not a property of this run.
      if (thrown instanceof FaultlineError && !(thrown instanceof BadInputError)) throw thrown;
      const message = `${dir} cannot be shown: ${messageOf(thrown)}`;
      damaged.push({ run: dir, message });
      await writePage(request, index, {
        kind: 'trouble',
        title: 'This run cannot be read',
        sentence: message,
      });
    }
  }
  // The run list links to the reports in the suite that owns the runs, even if a later suite hides that one.
  const own = site.locationOf([]).suite;
  for (const name of new Set([...site.suites().map((each) => each.directory), own])) {
    const suite = name === undefined ? undefined : site.suiteDirectory(name);
    if (suite) copyFiles(suite.dir, directory, path.join(SUITES_DIR, suite.name), publishedFiles(suite));
  }
  for (const { id } of groupsOf(runs)) await exportPage(request, ['scenarios', id]);
  await exportPage(request, ['scenarios']);
  // Last, so that a site with an entry page is complete.
  await exportPage(request, ['index']);
  return damaged;
}

/** Before anything is written. Every other page has a name that is derived from a run. */
function checkDestination({ site, directory }: SiteExport): void {
  const { runsDir } = site.index;
  const isStore =
    isSameFile(runsDir, path.join(directory, 'runs')) ||
    isSameFile(path.join(runsDir, SUITES_DIR), path.join(directory, SUITES_DIR));
  if (isStore)
    throw outputError(
      directory,
      `the site's copies would replace the originals in ${runsDir}; name another path`,
    );
  if (isSuite(directory))
    throw outputError(directory, 'the site would replace the page of the suite in it; name another path');
  for (const name of ['index', 'scenarios']) {
    checkOutput(path.join(directory, `${name}.html`), 'report');
    checkOutput(path.join(directory, `${name}.json`), 'page-data');
  }
}

async function exportPage(request: SiteExport, parts: readonly string[]): Promise<SitePage | null> {
  const page = await request.site.page(parts, new URLSearchParams());
  if (page !== null) await writePage(request, parts, page);
  return page;
}

async function writePage({ site, directory, render }: SiteExport, parts: readonly string[], page: SitePage) {
  writeContained(directory, `${parts.join('/')}.html`, await render(page, site.locationOf(parts)));
  writeContained(directory, `${parts.join('/')}.json`, jsonOf(page));
}
