/** Reads a suite from its YAML file (docs/guides/ci.md). Every error has the file and the line. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import type { BadInputError } from '../../core/errors.ts';
import { isMissing } from '../../store/file-errors.ts';
import { optionsAt } from '../config-file.ts';
import type { Options } from '../option.ts';
import { readYaml, type YamlFile } from '../yaml-file.ts';
import { SUITE_SCHEMA, type TestFields } from './fields.ts';

export interface SuiteFile {
  readonly name: string;
  /** Seconds for all runs; null: until all seeds are done. */
  readonly budgetS: number | null;
  /** Seconds for shrinking one failure. */
  readonly shrinkS: number;
  readonly failFast: boolean;
  readonly regressions: readonly GivenRegression[];
  readonly tests: readonly GivenTest[];
  /** An error about something on this line. */
  error(line: number, what: string): BadInputError;
}

/** The path of a reproduction, or a command that ran a seed. */
export interface GivenRegression {
  readonly text: string;
  readonly line: number;
}

export interface GivenTest {
  readonly line: number;
  readonly name: string | null;
  /** `all`, or names. */
  readonly targets: readonly string[];
  readonly except: readonly string[];
  readonly workloads: readonly string[];
  /** Each as `--nemesis` takes it, or `drawn`. */
  readonly nemeses: readonly string[];
  readonly on: readonly string[];
  readonly seeds: number | null;
  /** Options shared by all its runs. */
  readonly options: Options;
}

export const DRAWN = 'drawn';
export const ALL = 'all';
const SHRINK_S = 60;
const SEEDS = 100;

export async function readSuite(file: string): Promise<SuiteFile> {
  const yaml = await readYaml({ file, option: 'FILE', code: 'bad-suite' });
  const fields = yaml.parse(SUITE_SCHEMA, { example: '"- { targets: all, seeds: 20 }"' });
  const { regressions = [], tests = [], budget: budgetS = null } = fields;
  const suite = {
    name: fields.name ?? path.basename(file).replace(/\.ya?ml$/, ''),
    budgetS,
    shrinkS: fields.shrink ?? SHRINK_S,
    failFast: fields['fail-fast'] === true,
    regressions: regressions.flatMap((text, i) => regressionsOf(yaml, text, yaml.lineOf(['regressions', i]))),
    tests: tests.map((test, i) => testOf(yaml, test, i, budgetS)),
    error: yaml.error,
  };
  if (suite.tests.length + suite.regressions.length > 0) return suite;
  throw yaml.error(1, 'there is nothing to run: "tests" and "regressions" are missing or empty');
}

/** A pattern expands to all matching files; it is not an error if there are none yet. */
function regressionsOf(yaml: YamlFile, text: string, line: number): GivenRegression[] {
  if (!text.includes('*') || text.includes(' ')) return [{ text, line }];
  const [folder, pattern] = [path.dirname(text), path.basename(text)];
  if (folder.includes('*')) throw yaml.error(line, `only the last part of ${text} may have a *`);
  const fits = new RegExp(`^${pattern.split('*').map(literal).join('.*')}$`);
  return namesIn(folder)
    .filter((name) => fits.test(name))
    .map((name) => ({ text: path.join(folder, name), line }));
}

function literal(text: string): string {
  return text.replace(/[.+?^${}()|[\]\\]/g, '\\$&');
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw thrown;
  }
}

function testOf(yaml: YamlFile, fields: TestFields, index: number, budgetS: number | null): GivenTest {
  const {
    name,
    targets,
    except = [],
    workloads = ALL,
    nemeses = DRAWN,
    on = 'sim',
    seeds,
    ...options
  } = fields;
  // An inner list of nemeses is one column, and becomes `a,b`.
  const list = (value: string | readonly unknown[]) => [value].flat().map(String);
  return {
    line: yaml.lineOf(['tests', index]),
    name: name ?? null,
    targets: list(targets),
    except: list(except),
    workloads: list(workloads),
    nemeses: list(nemeses),
    on: list(on),
    seeds: seeds ?? (budgetS === null ? SEEDS : null),
    options: optionsAt(yaml, ['tests', index], options),
  };
}
