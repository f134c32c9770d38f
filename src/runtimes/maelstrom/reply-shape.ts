/** Validates replies as strictly as Maelstrom does, so that a node that passes here also passes there. */

import { isRecord } from '../../core/record.ts';
import { integerOf, type JsonObject } from '../../target/maelstrom/json.ts';

export interface Shape {
  /** For messages: `an integer`. */
  readonly name: string;
  matches(value: unknown): boolean;
}

export const anything: Shape = Object.freeze({ name: 'any value', matches: () => true });
export const integer: Shape = Object.freeze({
  name: 'an integer',
  matches: (value: unknown) => integerOf(value) !== undefined,
});

/** Null counts as an empty list: that is how Go encodes a nil slice. */
export function listOf(item: Shape): Shape {
  return {
    name: item === anything ? 'a list' : `a list, each item ${item.name}`,
    matches: (value) => value === null || (Array.isArray(value) && value.every(item.matches)),
  };
}

export function tuple(...items: readonly Shape[]): Shape {
  return {
    name: `[${items.map(({ name }) => name).join(', ')}]`,
    matches: (value) =>
      Array.isArray(value) &&
      value.length === items.length &&
      items.every((item, i) => item.matches(value[i])),
  };
}

export function mapOf(entry: Shape): Shape {
  return {
    name: `an object, each value ${entry.name}`,
    matches: (value) => isRecord(value) && Object.values(value).every(entry.matches),
  };
}

const COMMON_FIELDS: readonly string[] = ['type', 'in_reply_to', 'msg_id'];
const QUOTED_CHARS_MAX = 40;

/** Why the body is not a reply of this type with exactly these fields; undefined if it is one. */
export function replyProblem(
  body: JsonObject,
  type: string,
  fields: Readonly<Record<string, Shape>>,
): string | undefined {
  if (body.type !== type) return `its type is ${quote(body.type)}, not "${type}"`;
  for (const [name, shape] of Object.entries(fields)) {
    if (!(name in body)) return `${type} has no "${name}"`;
    if (!shape.matches(body[name]))
      return `"${name}" of ${type} must be ${shape.name}${floatHint(body[name])}`;
  }
  for (const name of ['msg_id', 'in_reply_to'])
    if (name in body && !integer.matches(body[name]))
      return `"${name}" of ${type} must be an integer${floatHint(body[name])}`;
  const extra = Object.keys(body).find(
    (name) => !Object.hasOwn(fields, name) && !COMMON_FIELDS.includes(name),
  );
  return extra === undefined ? undefined : `${type} has the unexpected field ${quote(extra)}`;
}

function floatHint(value: unknown): string {
  return JSON.stringify(value).includes('"$float"') ? ', written without a fraction or exponent' : '';
}

function quote(value: unknown): string {
  return (JSON.stringify(value) ?? 'missing').slice(0, QUOTED_CHARS_MAX);
}
