/**
 * Finds the line of a suite's test that an error is about. The code that resolves a scenario knows nothing of
 * files, but its messages quote the offending name, or name the option.
 */

import type { YamlFile } from '../../catalog/yaml-file.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Path } from '../../core/schema.ts';
import { mainNameOf } from '../options/option.ts';

/** Falls back to the first line of the test. */
export function errorInTest(yaml: YamlFile, index: number, fields: object, message: string): BadInputError {
  // An option that cannot be parsed reports its own line.
  if (message.startsWith(`${yaml.file}, line `)) return new BadInputError('bad-suite', message);
  const option = /^--([a-z-]+)/.exec(message)?.[1];
  const name = /^--set (\S+)/.exec(message)?.[1] ?? /"([^"]+)"/.exec(message)?.[1];
  const field = Object.keys(fields).find((each) => mainNameOf(each) === option);
  const paths = (name === undefined ? [] : pathsTo(name, fields)).filter(([key]) =>
    field === undefined ? key !== 'name' : key === field,
  );
  const path = paths.length === 1 ? paths[0]! : field === undefined ? [] : [field];
  return yaml.error(yaml.lineOf(['tests', index, ...path]), message);
}

/** The places where the name is a key of a nested map, a value, or a part of a value such as `a,b=1`. */
function pathsTo(name: string, value: unknown, path: Path = []): Path[] {
  if (path.length > 1 && path.at(-1) === name) return [path];
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, each]) => pathsTo(name, each, [...path, key]));
  return String(value)
    .split(/[,=]/)
    .some((part) => part.trim() === name)
    ? [path]
    : [];
}
