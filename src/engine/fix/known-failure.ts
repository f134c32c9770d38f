/** Reads a known failure from the file of a shrunk run, or from a run directory. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Reproduction } from '../../core/reproduction.ts';
import { isShrunk, type Scenario } from '../../core/scenario.ts';
import { isReproductionFile, readReproduction } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { authorizeModules } from '../../store/scenario-modules.ts';
import { readRun } from '../../store/stored-run.ts';
import type { Observer } from '../context.ts';
import { failureOf } from '../shrink.ts';
import { planOfStored } from '../stored-run.ts';
import type { KnownFailure } from './variant-runner.ts';

export interface KnownFailureSource {
  /** A `.json` file, or the directory of an invalid run, whose shrunk run is used if it has one. */
  readonly source: string;
  /** The files of `--module`. */
  readonly given?: readonly string[];
  /** Receives a line for each module that will be loaded. */
  readonly note?: Observer['note'];
}

/** Throws `BadInputError` if it is damaged, or names a module outside the current project. */
export function readKnownFailure(request: KnownFailureSource): KnownFailure {
  const { source } = request;
  const file = isReproductionFile(source) ? source : path.join(source, FILES.shrunk);
  if (file === source || existsSync(file)) return readShrunk({ ...request, source: file });
  const stored = readRun(source);
  const scenario = authorized(stored.scenario, request);
  // The run of a shrunk file cannot be generated from its seed.
  const plan = isShrunk(scenario) ? planOfStored(stored) : undefined;
  const { diskModel } = stored.result ?? {};
  return { scenario, failure: failureOf(stored), ...(plan && { plan }), ...(diskModel && { diskModel }) };
}

/** Likewise, for a file. */
export function readShrunk(request: KnownFailureSource): Reproduction {
  const shrunk = readReproduction(request.source);
  return { ...shrunk, scenario: { ...authorized(shrunk.scenario, request), file: request.source } };
}

function authorized(stored: Scenario, { source, given = [], note }: KnownFailureSource): Scenario {
  const { scenario, notes } = authorizeModules(stored, { origin: source, given });
  for (const each of notes) note?.(each);
  return scenario;
}
