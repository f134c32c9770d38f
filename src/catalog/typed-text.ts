/**
 * Restores the spelling of the values in a target file that can only be text. YAML reads `1.10`, `0022` and
 * `12e3456` as numbers, which a server would get as `1.1`, `22` and `Infinity`.
 */
import type { Path } from '../core/schema.ts';
import type { YamlFile } from './yaml-file.ts';

/** The paths of such values, with a slash after each key. */
const TEXT_PATHS: readonly RegExp[] = [
  /^(roles\/[^/]+\/)?(environment|run|prepare|beside)\//,
  /^(versions|starts)\//,
  /^(leader|init|leave|beforeJoin|join|maintenance\/[^/]+)\/(\d+\/)?(run|headers)\//,
  /^(headers|http\/(headers|password))\//,
  /^(login|setUp)\/(\d+\/)?(headers|query|form)\//,
  /^clients\/[^/]+\/(command|\w+\/(password|headers))\//,
  /^clients\/[^/]+\/\w+\/(?!resources\/)\w+\/(\d+\/)?(headers|query|form|command)\//,
];

/** An example may have numbers too, so only a leading zero, as in a postcode, makes a value a text. */
const RESOURCES_PATH = /^(clients\/resources\/\w+\/)?resources\//;

export function hasLeadingZero(spelling: string): boolean {
  return /^0\d+$/.test(spelling);
}

/** `value` is the part of the file at `path`. */
export function withTypedText(yaml: YamlFile, value: unknown, path: Path = []): unknown {
  if (Array.isArray(value)) return value.map((each, i) => withTypedText(yaml, each, [...path, i]));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, withTypedText(yaml, each, [...path, key])]),
    );
  if (typeof value === 'number' && RESOURCES_PATH.test(path.join('/'))) {
    const spelling = yaml.typedText(path) ?? '';
    if (hasLeadingZero(spelling)) return spelling;
  }
  if (typeof value === 'string' || !TEXT_PATHS.some((each) => each.test(`${path.join('/')}/`))) return value;
  return yaml.typedText(path) ?? value;
}
