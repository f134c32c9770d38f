/** `npm run performance`: runs the benchmarks that have no result yet, and writes the pages. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { execaNode } from 'execa';
import { BadInputError, messageOf } from '../../src/core/errors.ts';
import { unknownName } from '../../src/core/nearest.ts';
import { displayPath, plural } from '../../src/text/format.ts';
import { DIST, PROJECT } from '../paths.ts';
import { type Page, type Section, type Step, stepCommand } from './figure.ts';
import { type BenchHost, Measurement } from './measurement.ts';
import { currentOrigin } from './origin.ts';
import { performancePage } from './page.ts';
import { PAGES, SECTIONS } from './pages.ts';

const USAGE = `usage: npm run performance -- [PAGE | SECTION]... [options]
  --plan   measure nothing; list the sections with their estimated times
  --write  replace a page even if some of its figures are not measured`;

interface Options {
  readonly sections: readonly Section[];
  readonly plan: boolean;
  readonly write: boolean;
}

const HOST: BenchHost = {
  origin: () => currentOrigin(PROJECT),
  async run(step, file, env) {
    console.log(`\n${stepCommand(step)}`);
    // The child inherits the V8 flags of this process, which are those of `npm run bench`.
    const options = { cwd: PROJECT, env, extendEnv: false, stdio: 'inherit', ipc: false } as const;
    await execaNode(path.join(DIST, 'tools/bench/main.js'), [step.bench, '--json', file], options);
  },
};

function parseOptions(): Options {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { plan: flag, write: flag },
    });
    const names = [...PAGES, ...SECTIONS].map(({ name }) => name);
    const unknown = positionals.find((name) => !names.includes(name));
    if (unknown !== undefined) throw new Error(unknownName('page or section', unknown, names));
    const isNamed = ({ name }: Page | Section): boolean =>
      positionals.length === 0 || positionals.includes(name);
    const sections = PAGES.flatMap((page) => (isNamed(page) ? page.sections : page.sections.filter(isNamed)));
    return { ...values, sections };
  } catch (thrown) {
    throw new BadInputError('bad-option', `${messageOf(thrown)}\n${USAGE}`);
  }
}

function totalMinutes(steps: readonly Step[]): number {
  return steps.reduce((sum, { minutes }) => sum + minutes, 0);
}

function printEstimate(label: string, pending: readonly Step[]): void {
  const estimate = pending.length === 0 ? 'measured' : `about ${plural(totalMinutes(pending), 'minute')}`;
  console.log(`  ${label.padEnd(20)}${estimate}`);
}

async function main({ sections, plan, write }: Options): Promise<void> {
  const measurement = new Measurement(path.join(PROJECT, '.cache/performance'), await HOST.origin());
  const cheapestFirst = sections.toSorted((a, b) => totalMinutes(a.steps) - totalMinutes(b.steps));
  const selected = cheapestFirst.flatMap(({ steps }) => steps);
  console.log(`Commit ${measurement.origin.commit} on ${measurement.origin.machine}`);
  for (const { name, steps } of cheapestFirst) printEstimate(name, measurement.pending(steps));
  printEstimate('total', measurement.pending(selected));

  const problems = plan ? [] : await measurement.complete(selected, HOST);
  for (const problem of problems) console.error(`NOT MEASURED: ${problem}`);
  if (problems.length > 0) process.exitCode = 1;

  for (const page of PAGES.filter((each) => each.sections.some((section) => sections.includes(section)))) {
    const isComplete = measurement.pending(page.sections.flatMap(({ steps }) => steps)).length === 0;
    const isDraft = !write && (plan || !isComplete);
    const file = isDraft
      ? path.join(measurement.directory, path.basename(page.file))
      : path.join(PROJECT, page.file);
    writeFileSync(file, performancePage(page, measurement));
    console.log(
      `Wrote ${displayPath(file)}${isDraft ? `; --write replaces ${page.file} with this draft` : ''}`,
    );
  }
}

try {
  await main(parseOptions());
} catch (thrown) {
  if (!(thrown instanceof BadInputError)) throw thrown;
  console.error(thrown.message);
  process.exitCode = 254;
}
