/** What an editor accepts with the published schemas. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseDuration } from '../../src/core/quantity.ts';
import { PROJECT } from '../paths.ts';
import { DURATION_PATTERN, schemasIn } from './json-schema.ts';
import { readPage } from './pages.ts';

const SUITE = JSON.parse(readPage('docs/suite.schema.json'));
const TARGET = JSON.parse(readPage('docs/target.schema.json'));

/** The keywords for types, names and structure. The validators' own tests cover the ranges. */
function accepts(root, value, schema = root): boolean {
  if (typeof schema === 'boolean') return schema;
  const { $ref, type, anyOf, allOf = [], pattern, items = true, required = [], properties = {} } = schema;
  const fits = (part): boolean => accepts(root, value, part);
  if ($ref !== undefined) return fits(root.$defs[$ref.split('/').at(-1)]);
  const actual = Array.isArray(value) ? 'array' : value === null ? 'null' : typeof value;
  if (type !== undefined && actual !== (type === 'integer' ? 'number' : type)) return false;
  if (('const' in schema && schema.const !== value) || schema.enum?.includes(value) === false) return false;
  if (anyOf?.some(fits) === false || !allOf.every(fits)) return false;
  if (actual === 'string') return new RegExp(pattern ?? '', 'u').test(value);
  if (actual === 'array') return value.every((item) => accepts(root, item, items));
  if (actual !== 'object') return true;
  const fieldFits = ([name, field]): boolean =>
    accepts(root, field, properties[name] ?? schema.additionalProperties ?? true);
  return required.every((name) => name in value) && Object.entries(value).every(fieldFits);
}

function yamlFiles(dir: string): string[] {
  return readdirSync(path.join(PROJECT, dir), { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(dir, entry.name);
    if (entry.isDirectory()) return ['node_modules', 'runs'].includes(entry.name) ? [] : yamlFiles(file);
    return /\.ya?ml$/.test(file) ? [file] : [];
  });
}

it.each([
  [SUITE, /^(tests:\s+-|regressions:)/m, 2],
  [TARGET, /^(run|use|roles|manifests|x-faultline):/m, 20],
])('$title: every example is accepted', (schema, marker, countMin) => {
  const files = ['examples', 'suites', 'tools/bench'].flatMap(yamlFiles);
  const examples = files.filter((file) => marker.test(readPage(file)));
  const contentOf = (file: string) => parse(readPage(file), { merge: true, logLevel: 'error' });
  expect(examples.length).toBeGreaterThanOrEqual(countMin);
  expect(examples.filter((file) => !accepts(schema, contentOf(file)))).toEqual([]);
});

it.each([
  ['on: dokcer', false],
  ['nemeses: [kil]', false],
  ['nemeses: [[kill, partion]]', false],
  ['nemesis: "kill,partion"', false],
  ['time-limit: ten', false],
  ['targets: rafd', false],
  ['also-check: [linearisable]', false],
  ['on: [sim, docker], time-limit: 1m30s, recovery: 5', true],
  ['nemeses: [none, random, net, [kill, pause], "kill,pause", ./mine.ts]', true],
  ['targets: [all, mine.ts, chaos/db, "maelstrom:node"], workloads: mine', true],
])('a suite with %s is accepted: %s', (fields, isAccepted) => {
  expect(accepts(SUITE, { tests: [{ targets: 'raft', ...parse(`{ ${fields} }`) }] })).toBe(isAccepted);
});

it.each([
  ['run: a, recoverWithinS: ten', false],
  ['use: postgress', false],
  ['run: a, clients: { regster: { http: {} } }', false],
  ['run: a, recoverWithinS: 2m, clients: { mine: { command: [b] } }', true],
  ['x-faultline: { startTimeoutS: $LIMIT }', true],
])('a target with %s is accepted: %s', (fields, isAccepted) => {
  expect(accepts(TARGET, parse(`{ ${fields} }`))).toBe(isAccepted);
});

it.each([SUITE, TARGET])('$title: every field has a description', (schema) => {
  const fields = schemasIn(schema).flatMap(({ properties = {} }) => Object.entries(properties));
  expect(fields.filter(([, field]) => !field.description)).toEqual([]);
});

it.each(['10', '1.5', '.5s', '1e3', '250ms', '2 min', '1h30m', '1d', 'ten', '', 's', '5 weeks', '1m 30s'])(
  'the pattern of durations agrees with the parser on "%s"',
  (text) => {
    expect(new RegExp(DURATION_PATTERN, 'u').test(text)).toBe(parseDuration(text, 's') !== undefined);
  },
);
