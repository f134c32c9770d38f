/**
 * Reads the published bugs. Each directory in `cases` has a `case.yaml` with the fields below, a service with
 * its `target.yaml`, and an `aimed.yaml` with the options of a run that reaches the bug.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import * as v from 'valibot';
import { parse } from 'yaml';
import { PROJECT } from '../../paths.ts';

export const CASES: string = path.join(PROJECT, 'tools/bench/published-bugs/cases');

const EXACT_VERSION = v.pipe(v.string(), v.regex(/^\d+(\.\d+)+(-[\w.]+)?$/, 'Expected an exact version'));

const SIGNATURE = v.strictObject({
  /** The bug shows as an anomaly of one of these types. */
  types: v.pipe(v.array(v.string()), v.nonEmpty()),
  /** The anomaly must concern this node, such as the node that has exited. */
  node: v.optional(v.string()),
});

const COMMON_FIELDS = {
  /** The report or the fix. */
  link: v.pipe(v.string(), v.url()),
  summary: v.string(),
  package: v.string(),
  affected: EXACT_VERSION,
  fixed: EXACT_VERSION,
  /** Further packages, which are the same for both versions. */
  dependencies: v.optional(v.record(v.string(), EXACT_VERSION), {}),
  signature: SIGNATURE,
  /** The search was not tuned on this case. Such cases also get totals of their own. */
  heldOut: v.optional(v.boolean(), false),
};

const CASE_FILE = v.variant('registry', [
  v.strictObject({
    ...COMMON_FIELDS,
    registry: v.literal('npm'),
    /** This date pins the indirect dependencies, because npm ignores later releases. */
    publishedBefore: v.pipe(v.string(), v.isoDate()),
  }),
  // Only the listed packages are installed. They must be pure Python, and are importable from `{dir}/conda`.
  v.strictObject({ ...COMMON_FIELDS, registry: v.literal('conda-forge') }),
]);

export type Signature = v.InferOutput<typeof SIGNATURE>;
export type Case = v.InferOutput<typeof CASE_FILE> & { readonly name: string };
export type Version = 'affected' | 'fixed';

export function parseCase(name: string, text: string): Case {
  const result = v.safeParse(CASE_FILE, parse(text));
  if (!result.success) throw new Error(`${name}/case.yaml: ${v.summarize(result.issues)}`);
  return { ...result.output, name };
}

/** The cases whose names match the regular expression. */
export function readCases(pattern = ''): Case[] {
  const entries = readdirSync(CASES, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const selected = names.filter((name) => new RegExp(pattern).test(name));
  if (selected.length === 0)
    throw new Error(`no case matches "${pattern}"; the cases are ${names.join(', ')}`);
  return selected.map((name) => parseCase(name, readFileSync(path.join(CASES, name, 'case.yaml'), 'utf8')));
}
