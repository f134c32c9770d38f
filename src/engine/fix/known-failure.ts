/** Reads a known failure from the file of a shrunk run. */
import type { Reproduction } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { readReproduction } from '../../store/reproduction-file.ts';
import { authorizeModules } from '../../store/scenario-modules.ts';
import type { Observer } from '../context.ts';

export interface KnownFailureSource {
  /** The path of the file. */
  readonly source: string;
  /** The files of `--module`. */
  readonly given?: readonly string[];
  /** Receives a line for each module that will be loaded. */
  readonly note?: Observer['note'];
}

/** Throws `BadInputError` if the file is damaged, or names a module outside the current project. */
export function readShrunk(request: KnownFailureSource): Reproduction {
  const shrunk = readReproduction(request.source);
  return { ...shrunk, scenario: { ...authorized(shrunk.scenario, request), file: request.source } };
}

function authorized(stored: Scenario, { source, given = [], note }: KnownFailureSource): Scenario {
  const { scenario, notes } = authorizeModules(stored, { origin: source, given });
  for (const each of notes) note?.(each);
  return scenario;
}
