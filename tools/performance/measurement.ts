/** The stored results of one commit on one machine, and the loop that completes them. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { BadInputError, messageOf } from '../../src/core/errors.ts';
import { missingValues, type Step, type StoredRow, stepCommand, stepVariables } from './figure.ts';
import type { Origin } from './origin.ts';

export interface BenchHost {
  /** Throws if the tree has changes. */
  origin(): Promise<Origin>;
  /** Runs a benchmark with exactly this environment. The benchmark writes its JSON to `file`. */
  run(step: Step, file: string, env: NodeJS.ProcessEnv): Promise<void>;
}

/** These variables change a benchmark's cases or budgets, and the page would then state a wrong method. */
const METHOD_VARIABLE = /^(BENCH_|FAULTLINE_|SERVERS$|NODE_OPTIONS$)/;
/** These variables only say where an input is. */
const LOCATION_VARIABLES: readonly string[] = [
  'FAULTLINE_CORPORA',
  'FAULTLINE_COMPOSE',
  'FAULTLINE_PORCUPINE',
  'FAULTLINE_IMAGE_CACHE',
];

function shortDigest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}

function inheritedVariables(): NodeJS.ProcessEnv {
  const isInherited = (name: string) => !METHOD_VARIABLE.test(name) || LOCATION_VARIABLES.includes(name);
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => isInherited(name)));
}

export class Measurement {
  readonly origin: Origin;
  readonly directory: string;

  constructor(cache: string, origin: Origin) {
    this.origin = origin;
    this.directory = path.join(cache, `${origin.commit}-${shortDigest(`${origin.host} ${origin.machine}`)}`);
    mkdirSync(this.directory, { recursive: true });
  }

  /** A step that has not run has no rows. */
  rows(step: Step): StoredRow[] {
    const file = `${this.#stem(step)}.json`;
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).rows : [];
  }

  pending(steps: readonly Step[]): Step[] {
    return steps.filter((step) => missingValues(step, this.rows(step)).length > 0);
  }

  /** Runs the pending steps, even after a failure, and returns a message for each that stays pending. */
  async complete(steps: readonly Step[], host: BenchHost): Promise<string[]> {
    const problems: string[] = [];
    for (const step of this.pending(steps)) {
      const problem = await this.#measure(step, host);
      if (problem !== undefined) problems.push(`${stepCommand(step)}: ${problem}`);
    }
    return problems;
  }

  async #measure(step: Step, host: BenchHost): Promise<string | undefined> {
    const stem = this.#stem(step);
    // A long benchmark stores each case too. Its default directory has the cases of other commits.
    const env = { ...inheritedVariables(), ...stepVariables(step), BENCH_RESULTS: stem };
    const failure = await host.run(step, `${stem}.new`, env).then(() => undefined, messageOf);
    try {
      if (!isDeepStrictEqual(await host.origin(), this.origin))
        throw new BadInputError('origin-changed', 'the commit or the machine changed during the measurement');
    } catch (thrown) {
      rmSync(stem, { recursive: true, force: true });
      throw thrown;
    }
    if (failure !== undefined) return failure;
    renameSync(`${stem}.new`, `${stem}.json`);
    const missing = missingValues(step, this.rows(step));
    return missing.length === 0 ? undefined : `its result lacks ${missing.join(', ')}`;
  }

  #stem(step: Step): string {
    return path.join(this.directory, `${step.bench}-${shortDigest(stepCommand(step))}`);
  }
}
