/**
 * Pages about many runs: the run list, a scenario over time, one run, a comparison, and a suite. They share
 * their components with the run report and work without JavaScript.
 */
import type { PageLocation, SitePage, SitePlugin } from '../../../src/index.ts';
import { composed } from '../../html/index.ts';
import { comparisonView } from './views/comparison.ts';
import { linksFrom } from './views/links.ts';
import { runView } from './views/run.ts';
import { runsView } from './views/runs.ts';
import { scenariosView, scenarioView } from './views/scenario.ts';
import { suiteView } from './views/suite.ts';

const browse: SitePlugin = {
  name: 'browse',
  summary: 'all runs, scenarios over time, comparisons, and runs in progress',
  render,
};

export default browse;

const TEMPLATES = '../sites/browse/templates';
const PAGE = '../sites/browse/page';
const FILES = {
  page: `${TEMPLATES}/site.hbs`,
  parts: [
    `${TEMPLATES}/runs.hbs`,
    `${TEMPLATES}/table.hbs`,
    `${TEMPLATES}/markers.hbs`,
    `${TEMPLATES}/scenarios.hbs`,
    `${TEMPLATES}/scenario.hbs`,
    `${TEMPLATES}/run.hbs`,
    `${TEMPLATES}/progress.hbs`,
    `${TEMPLATES}/comparison.hbs`,
    `${TEMPLATES}/suite.hbs`,
    `${TEMPLATES}/suite-cell.hbs`,
    `${TEMPLATES}/nights.hbs`,
    `${TEMPLATES}/trouble.hbs`,
    'templates/command.hbs',
  ],
  styles: ['page/base.css', 'page/first.css', 'page/charts.css', `${PAGE}/site.css`],
};

async function render(page: SitePage, location: PageLocation): Promise<string> {
  const scripts = ['page/page.js', `${PAGE}/${location.isStatic ? 'select.js' : 'live.js'}`];
  // A page opened from disk has no origin for `'self'` to match.
  const rules = location.isStatic ? [] : ["form-action 'self'", "connect-src 'self'"];
  const view = viewOf(page, location);
  const frame = {
    ...location,
    kind: page.kind,
    isStandalone: page.kind === 'suite',
    title: view.title,
    isLive: isLive(page) && !location.isStatic,
  };
  return composed({ ...FILES, scripts, rules }, { ...frame, view });
}

function viewOf(page: SitePage, location: PageLocation) {
  const links = linksFrom(location);
  switch (page.kind) {
    case 'runs':
      return runsView(page, links);
    case 'scenarios':
      return scenariosView(page.groups, links);
    case 'scenario':
      return scenarioView(page.group, links);
    case 'run':
      return runView(page, links);
    case 'comparison':
      return comparisonView(page.comparison, links);
    case 'suite':
      return suiteView(page.outcome);
    case 'trouble':
      return page;
  }
}

/** Whether the page shows a run in progress. */
function isLive(page: SitePage): boolean {
  return page.kind === 'runs' ? page.running.length > 0 : page.kind === 'run' && page.run.isRunning;
}
