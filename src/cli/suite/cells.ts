/**
 * Expands the tests of a suite into the cells of its matrix. All cells are validated before the first one
 * runs, so that a misspelled name does not surface hours later.
 */

import { createHash } from 'node:crypto';
import type { Catalog } from '../../catalog.ts';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { wordsOf } from '../../core/escaping/shell-word.ts';
import { SUITE_CELLS_MAX } from '../../core/limits.ts';
import { unknownName } from '../../core/nearest.ts';
import { isSimulated, type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { readShrunk } from '../../engine/fix/known-failure.ts';
import { areFaultsDrawn, swarm } from '../../engine/seeds/swarm.ts';
import type { Cell } from '../../engine/suite/unit.ts';
import { assemble } from '../../run/assemble.ts';
import { checkDeployment, isOptIn } from '../../run/capabilities.ts';
import { defaultDeploymentOf, resolveScenario } from '../../run/resolve.ts';
import { workloadHint } from '../../run/workload-hint.ts';
import { isReproductionFile } from '../../store/reproduction-file.ts';
import { grouped } from '../../text/format.ts';
import { soakInput } from '../options/bug-hints.ts';
import { Options } from '../options/option.ts';
import { scenarioInput } from '../options/scenario-options.ts';
import { parse } from '../parse.ts';
import { offendingPath } from './error-line.ts';
import type { TestFields } from './fields.ts';
import { ALL, DRAWN, type GivenRegression, type GivenTest, type SuiteFile } from './suite-file.ts';

/** Seeds are short enough to be read out. */
const FIRST_SEEDS = 1_000_000_000;
const SEPARATOR = ' / ';

export interface CellRequest {
  readonly suite: SuiteFile;
  /** What the seeds derive from. */
  readonly night: string;
  readonly catalog: Catalog;
  /** Receives a line for each module that a regression file loads. */
  readonly note?: (message: string) => void;
}

/** Regressions first. Throws `BadInputError` with the line of what cannot be run. */
export async function cellsOf({ suite, night, catalog, note }: CellRequest): Promise<Cell[]> {
  const cells = new Map<string, Cell>();
  const notes = new Set<string>();
  const take = async (
    locate: (error: BadInputError) => Promise<BadInputError>,
    make: () => Promise<Cell[]>,
  ) => {
    try {
      for (const cell of await make()) {
        if (cells.has(cell.id))
          throw new BadInputError('bad-suite', `"${cell.id}" is there already; give this test a name`);
        cells.set(cell.id, cell);
      }
    } catch (thrown) {
      throw thrown instanceof BadInputError ? await locate(thrown) : thrown;
    }
  };
  for (const given of suite.regressions)
    await take(
      async ({ message }) => suite.error(given.line, message),
      async () => [await regression(given, catalog, notes)],
    );
  for (const each of notes) note?.(each);
  for (const test of suite.tests) {
    const make = (each: GivenTest) => matrix(each, cells.size, night, catalog);
    await take(
      (error) => located(error, test, make),
      () => make(test),
    );
  }
  return [...cells.values()];
}

async function located(
  { code, message }: BadInputError,
  test: GivenTest,
  make: (test: GivenTest) => Promise<Cell[]>,
): Promise<BadInputError> {
  // Such an error is about the test as a whole: it is a duplicate, or too large.
  if (code === 'bad-suite') return test.error(message);
  const at = await offendingPath(test.fields, (fields) =>
    make(test.withFields(fields as TestFields)).then(
      () => 'gone',
      (thrown) => (messageOf(thrown) === message ? 'same' : 'changed'),
    ),
  );
  return test.error(message, at);
}

async function regression({ text }: GivenRegression, catalog: Catalog, notes: Set<string>): Promise<Cell> {
  const work = isReproductionFile(text)
    ? fromFile(text, notes)
    : { scenario: await fromCommand(text, catalog) };
  if (!isSimulated(work.scenario))
    throw new BadInputError(
      'bad-suite',
      'a regression is a simulated run; real ones do not come out the same',
    );
  await assemble(work.scenario, catalog);
  return { id: text, row: text, column: 'regression', isRegression: true, seeds: 1, work };
}

function fromFile(file: string, notes: Set<string>) {
  const { version: _, ...known } = readShrunk({ source: file, note: (note) => notes.add(note) });
  return known;
}

async function fromCommand(command: string, catalog: Catalog): Promise<Scenario> {
  const words = wordsOf(command);
  const from = words.indexOf('faultline') + 1;
  if (from === 0 || words[from] !== 'test')
    throw new BadInputError(
      'bad-suite',
      `"${command}" is neither the file of a shrunk run nor "faultline test …"`,
    );
  const { options } = await parse(words.slice(from));
  const input = await scenarioInput(options);
  if (input.seed !== undefined) return resolveScenario(input, catalog);
  throw new BadInputError('bad-suite', `"${command}" has no --seed, so it would be another run each time`);
}

/** `before` is the number of cells that earlier tests have contributed. */
async function matrix(test: GivenTest, before: number, night: string, catalog: Catalog): Promise<Cell[]> {
  const targets = await targetsOf(test, catalog);
  const columnCount = (test.on?.length ?? 1) * test.nemeses.length;
  // Before any target is loaded, assuming one workload each.
  checkSize(before + targets.length * columnCount);
  const rows: { target: string; workload: string }[] = [];
  const served = new Set<string>();
  for (const target of targets) {
    for (const workload of Object.keys((await catalog.target(target)).plugin.clients)) {
      served.add(workload);
      if (test.workloads.includes(ALL) || test.workloads.includes(workload)) rows.push({ target, workload });
    }
  }
  const unserved = test.workloads.find((name) => name !== ALL && !served.has(name));
  if (unserved !== undefined)
    throw new BadInputError(
      'unknown-name',
      unknownName('workload of these targets', unserved, [...served]) +
        (await workloadHint(unserved, [...served], catalog)),
    );
  checkSize(before + rows.length * columnCount);
  const cells: Cell[] = [];
  for (const row of rows)
    for (const on of test.on ?? [await defaultDeployment(row.target, row.workload, catalog)])
      for (const nemesis of test.nemeses)
        cells.push(await cellOf({ ...row, on, nemesis }, { test, night, catalog }));
  return cells;
}

/** The simulator, where failures replay and shrink. Any other target has the default of `test`. */
async function defaultDeployment(name: string, workload: string, catalog: Catalog): Promise<string> {
  const { plugin: target } = await catalog.target(name);
  const { plugin: deployment } = await catalog.find('deployment', SIMULATOR);
  try {
    checkDeployment({ target, deployment });
    return isOptIn({ target, deployment, workload }) ? defaultDeploymentOf(target) : SIMULATOR;
  } catch (thrown) {
    if (thrown instanceof BadInputError) return defaultDeploymentOf(target);
    throw thrown;
  }
}

function checkSize(cellCount: number): void {
  if (cellCount <= SUITE_CELLS_MAX) return;
  const message = `the suite has at least ${grouped(cellCount)} test cases; the limit is ${grouped(SUITE_CELLS_MAX)}`;
  throw new BadInputError('bad-suite', message);
}

async function targetsOf({ targets, except }: GivenTest, catalog: Catalog): Promise<string[]> {
  const known = catalog.names('target');
  const unknown = except.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new BadInputError('unknown-name', unknownName('target', unknown, known));
  return targets.flatMap((name) => (name === ALL ? known : [name])).filter((name) => !except.includes(name));
}

interface Coordinates {
  readonly target: string;
  readonly workload: string;
  readonly on: string;
  readonly nemesis: string;
}

async function cellOf(
  coordinates: Coordinates,
  { test, night, catalog }: Pick<CellRequest, 'night' | 'catalog'> & { test: GivenTest },
): Promise<Cell> {
  const { target, workload, on, nemesis } = coordinates;
  const given = { target, workload, on, ...(nemesis === DRAWN ? {} : { nemesis }) };
  const options = new Options(
    Object.entries(given).map(([name, text]) => [name, { text, where: name }] as const),
  ).over(test.options);
  const { input } = await soakInput(options, catalog);
  const planted = input.bug === undefined || input.bug === null ? '' : ` with bug ${input.bug}`;
  const faults = nemesis === DRAWN ? 'drawn faults' : nemesis === 'none' ? 'no faults' : nemesis;
  const row = `${target} ${workload}${planted}`;
  const column = `${test.name === null ? '' : `${test.name}: `}${faults}${isSimulated({ on }) ? '' : ` on ${on}`}`;
  const id = row + SEPARATOR + column;
  const work = { input, firstSeed: firstSeedOf(night, id) };
  await assemble(await swarm(input, work.firstSeed, catalog), catalog);
  return {
    id,
    row,
    column,
    isRegression: false,
    seeds: test.seeds,
    drawsFaults: areFaultsDrawn(input),
    work,
  };
}

/** Differs between suite runs, and is reproducible from the run id. */
function firstSeedOf(night: string, id: string): number {
  return createHash('sha256').update(`${night}\n${id}`).digest().readUInt32BE() % FIRST_SEEDS;
}
