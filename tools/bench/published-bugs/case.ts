/**
 * Reads the published bugs. Each directory in `cases` has a `case.yaml` with the fields below, a service with
 * its `target.yaml`, and an `aimed.yaml` with the options of a run that reaches the bug.
 * Each directory in `server-cases` has a `case.yaml` too, and either an `aimed.yaml` or a `proof.mjs`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import * as v from 'valibot';
import { parse } from 'yaml';
import { PROJECT } from '../../paths.ts';

export const CASES: string = path.join(PROJECT, 'tools/bench/published-bugs/cases');
export const SERVER_CASES: string = path.join(PROJECT, 'tools/bench/published-bugs/server-cases');

const EXACT_VERSION = v.pipe(v.string(), v.regex(/^\d+(\.\d+)+(-[\w.]+)?$/, 'Expected an exact version'));

const SIGNATURE = v.strictObject({
  /** The bug shows as an anomaly of one of these types. */
  types: v.pipe(v.array(v.string()), v.nonEmpty()),
  /** The anomaly must concern this node, such as the node that has exited. */
  node: v.optional(v.string()),
  /** A regular expression that the anomaly's JSON must match, if other bugs cause the same types. */
  matches: v.optional(
    v.pipe(
      v.string(),
      v.transform((source) => new RegExp(source).source),
    ),
  ),
});

const COMMON_FIELDS = {
  /** The report or the fix. */
  link: v.pipe(v.string(), v.url()),
  summary: v.string(),
  signature: SIGNATURE,
  /** The search was not tuned on this case. Such cases also get totals of their own. */
  heldOut: v.optional(v.boolean(), false),
};

const LIBRARY_FIELDS = {
  ...COMMON_FIELDS,
  package: v.string(),
  affected: EXACT_VERSION,
  fixed: EXACT_VERSION,
  /** Further packages, which are the same for both versions. */
  dependencies: v.optional(v.record(v.string(), EXACT_VERSION), {}),
};

const CASE_FILE = v.variant('registry', [
  v.strictObject({
    ...LIBRARY_FIELDS,
    registry: v.literal('npm'),
    /** This date pins the indirect dependencies, because npm ignores later releases. */
    publishedBefore: v.pipe(v.string(), v.isoDate()),
  }),
  // Only the listed packages are installed. They must be pure Python, and are importable from `{dir}/conda`.
  v.strictObject({ ...LIBRARY_FIELDS, registry: v.literal('conda-forge') }),
]);

const RELEASE = v.strictObject({
  registry: v.picklist(['conda-forge', 'debian']),
  packages: v.pipe(v.array(v.string()), v.nonEmpty()),
  /** The upstream version, which all of the packages share. */
  version: EXACT_VERSION,
});

const SERVER_CASE_FILE = v.strictObject({
  ...COMMON_FIELDS,
  /** The target file, relative to the project. It runs programs in PATH, so that all cases can share it. */
  target: v.string(),
  /** The size of the cluster, if the bug is reported only for a size other than the target's. */
  nodes: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
  affected: RELEASE,
  /** A release without the bug, or safe settings of the target. A case omits it if neither is available. */
  fixed: v.optional(v.union([RELEASE, v.strictObject({ set: v.record(v.string(), v.string()) })])),
});

export type Release = v.InferOutput<typeof RELEASE>;
export type ServerCase = v.InferOutput<typeof SERVER_CASE_FILE> & { readonly name: string };
export type Signature = v.InferOutput<typeof SIGNATURE>;
export type Case = v.InferOutput<typeof CASE_FILE> & { readonly name: string };
export type Version = 'affected' | 'fixed';

function parsedFile<S extends v.GenericSchema>(schema: S, name: string, text: string): v.InferOutput<S> {
  const result = v.safeParse(schema, parse(text));
  if (!result.success) throw new Error(`${name}/case.yaml: ${v.summarize(result.issues)}`);
  return result.output;
}

export function parseCase(name: string, text: string): Case {
  return { ...parsedFile(CASE_FILE, name, text), name };
}

export function parseServerCase(name: string, text: string): ServerCase {
  return { ...parsedFile(SERVER_CASE_FILE, name, text), name };
}

function caseNames(directory: string): string[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** A pattern may select only libraries or only servers, so it is an error only if it matches neither. */
function selectedCases<T>(directory: string, pattern: string, read: (name: string, text: string) => T): T[] {
  const isSelected = (name: string): boolean => new RegExp(pattern).test(name);
  const names = [CASES, SERVER_CASES].flatMap(caseNames);
  if (!names.some(isSelected))
    throw new Error(`no case matches "${pattern}"; the cases are ${names.join(', ')}`);
  return caseNames(directory)
    .filter(isSelected)
    .map((name) => read(name, readFileSync(path.join(directory, name, 'case.yaml'), 'utf8')));
}

/** The bugs of libraries whose names match the regular expression. */
export function readCases(pattern = ''): Case[] {
  return selectedCases(CASES, pattern, parseCase);
}

/** The bugs of servers whose names match the regular expression. */
export function readServerCases(pattern = ''): ServerCase[] {
  return selectedCases(SERVER_CASES, pattern, parseServerCase);
}
