/** The page of one run: which templates, styles and scripts it is made of. */
import { composed, type PageFiles, scriptData } from './compose.ts';

const FILES: PageFiles = {
  page: 'templates/page.hbs',
  parts: [
    'templates/hero.hbs',
    'templates/mismatch.hbs',
    'templates/section.hbs',
    'templates/command.hbs',
    'templates/operations.hbs',
    'templates/witness.hbs',
    'templates/picture.hbs',
    'templates/swimlanes.hbs',
    'templates/copies.hbs',
    'templates/cause.hbs',
    'templates/steps.hbs',
    'templates/curve.hbs',
    'templates/key-steps.hbs',
    'templates/suspects.hbs',
    'templates/messages.hbs',
    'templates/lamport.hbs',
    'templates/lamport-head.hbs',
    'templates/lamport-row.hbs',
    'templates/timeline.hbs',
    'templates/charts.hbs',
    'templates/plots.hbs',
    'templates/legend.hbs',
    'templates/faults.hbs',
    'templates/assertions.hbs',
    'templates/checks.hbs',
    'templates/logs.hbs',
    'templates/facts.hbs',
    'templates/suite-links.hbs',
  ],
  styles: [
    'page/base.css',
    'page/first.css',
    'page/mismatch.css',
    'page/pictures.css',
    'page/swimlanes.css',
    'page/copies.css',
    'page/charts.css',
    'page/lamport.css',
    'page/steps.css',
    'page/suite-links.css',
  ],
  scripts: [
    'page/page.js',
    'page/lamport.js',
    'page/steps.js',
    'page/timeline-model.js',
    'page/timeline-figures.js',
    'page/timeline-draw.js',
    'page/timeline-tracks.js',
    'page/timeline-moves.js',
    'page/timeline-filter.js',
    'page/charts.js',
  ],
};

export function pageOf(view: object, data: object): Promise<string> {
  return composed(FILES, { ...view, data: scriptData(data) });
}
