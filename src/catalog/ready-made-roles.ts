/** The roles of a YAML target that have `use`: their shape, and what only the role itself can check. */
import path from 'node:path';
import * as v from 'valibot';
import { BadInputError } from '../core/errors.ts';
import { dottedPath, integerFrom, listOf, type Path, type Problem, text } from '../core/schema.ts';
import { READY_MADE } from '../roles/index.ts';
import type { ReadyMadeDescription } from '../target/target-description.ts';
import { type Fields, port, scalar } from './client-schema.ts';
import { LIFE_CYCLE } from './server.ts';
import { placeholderProblems } from './step-problems.ts';

const NAMES = Object.keys(READY_MADE);
const VALUE = 'a string, a number, a boolean or a list of strings';

export const READY_MADE_FIELDS: Fields<Omit<ReadyMadeDescription, 'after'>> = {
  use: v.picklist(NAMES, `one of ${NAMES.join(', ')}`),
  schema: v.optional(text),
  schemaFile: v.optional(text),
  database: v.optional(text),
  config: v.optional(v.record(v.string(), v.union([scalar, listOf(v.string())], VALUE))),
  port: v.optional(port),
  count: v.optional(integerFrom(1)),
  ...LIFE_CYCLE,
};

export function isReadyMade(role: unknown): role is ReadyMadeDescription {
  return typeof role === 'object' && role !== null && 'use' in role;
}

/** `schemaFile` is relative to `directory`, that of the target file. */
export function withAbsolutePaths(role: ReadyMadeDescription, directory: string): ReadyMadeDescription {
  return role.schemaFile === undefined
    ? role
    : { ...role, schemaFile: path.resolve(directory, role.schemaFile) };
}

export function readyMadePorts({ use, port }: ReadyMadeDescription): readonly number[] {
  return READY_MADE[use](port === undefined ? {} : { port }).ports;
}

export function* readyMadeProblems(
  { use, count, after, restart, startTimeoutS, readyTimeoutS, ...options }: ReadyMadeDescription,
  known: readonly string[],
  at: Path,
): Generator<Problem, void> {
  yield* placeholderProblems(options.config, known, [...at, 'config']);
  const node = { id: '', host: '', nodes: [], settings: {}, installFolder: '' };
  // One option at a time, so that a problem has its line.
  for (const [name, value] of Object.entries(options))
    try {
      READY_MADE[use]({ [name]: value }).command(node);
    } catch (error) {
      if (!(error instanceof BadInputError)) throw error;
      yield { path: [...at, name], message: `${dottedPath([...at, name])}: ${error.message}` };
    }
}
