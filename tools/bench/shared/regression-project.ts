/** A scratch project with one of the search benchmark's systems, a regression of one mistake, and edits. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PROJECT } from '../../paths.ts';

const SYSTEMS = 'test/fixtures/node-systems';
/** Each was found by a soak, and written by `faultline keep`. */
const REGRESSIONS = 'test/fixtures/regressions';

export const MISTAKES: readonly string[] = readdirSync(path.join(PROJECT, REGRESSIONS)).map(
  (name) => path.parse(name).name,
);

export function regressionOf(mistake: string): string {
  return `${REGRESSIONS}/${mistake}.json`;
}

/** A replacement in the library that both systems share. */
export type Edit = readonly [from: string, to: string];

export const HARMLESS_EDITS: Readonly<Record<string, Edit>> = {
  'an added await': ['      const body =', "      await fs.promises.stat('.');\n      const body ="],
  'a start-up delay': ['function bodyOf', 'await sleep(200);\n\nfunction bodyOf'],
  'later requests': [
    'request.end(JSON.stringify(body));',
    'setTimeout(() => request.end(JSON.stringify(body)), 2);',
  ],
  'slower handlers': ['      const body =', '      await sleep(5);\n      const body ='],
  'faster heartbeats': ['setTimeout(resolve, ms)', 'setTimeout(resolve, 0.9 * ms)'],
};

export const FIX: Edit = [
  'export const { host, role, nodes, mistake } =',
  "export const mistake = 'none';\nexport const { host, role, nodes } =",
];

/** Returns the path of the regression, relative to `dir`. */
export function writeProject(dir: string, mistake: string, edit?: Edit): string {
  const regression = regressionOf(mistake);
  mkdirSync(path.join(dir, REGRESSIONS), { recursive: true });
  for (const name of [SYSTEMS, regression])
    cpSync(path.join(PROJECT, name), path.join(dir, name), { recursive: true });
  if (edit === undefined) return regression;
  const library = path.join(dir, SYSTEMS, 'lib.mjs');
  const source = readFileSync(library, 'utf8');
  if (!source.includes(edit[0])) throw new Error(`lib.mjs no longer contains ${edit[0]}`);
  writeFileSync(library, source.replace(...edit));
  return regression;
}
