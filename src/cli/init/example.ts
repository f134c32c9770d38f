/** A short body that a schema accepts: its required fields, and enough text fields to hold marks. */
import { type Data, objectOf } from './data.ts';
import { isIdName, snakeCase } from './names.ts';
import { isFreeText, scalarExample, textFormat } from './scalar-example.ts';
import type { Schema } from './schema.ts';

/** A lost update shows when two writers change different fields. */
const TEXT_FIELDS = 2;
const VALUES_MAX = 200;
/** The number of nested objects that are searched for text. A type may link to hundreds of others. */
const NESTED_OBJECTS_MAX = 3;
/** Servers often restrict such a text without saying so in the schema, so an example omits it if it may. */
const SETTING =
  /^default_|(^|_)(status|state|type|kind|mode|role|format|field|filter|interval|path|icon|image)$/;
/** Servers rarely restrict such a text. */
const PROSE = /(^|_)(name|title|description|body|text|content|summary|notes?|comment|message|label|value)$/;

export interface ExampleOptions {
  /** The record as it is read, and the body of an update. A mark is of most use in a field of both. */
  readonly related: readonly Schema[];
  /** Fields that the example has in any case, and that hold no mark. */
  readonly fixed: Data;
  /** The placeholder for a field that refers to something else. The path leads from the body to the field. */
  reference(path: readonly string[], schema: Schema): string | undefined;
}

/** The example would have more values than a person wants to review. */
export class ExampleTooLarge extends Error {
  constructor() {
    super(`a valid body has more than ${VALUES_MAX} values`);
  }
}

/** Throws `ExampleTooLarge`. */
export function bodyExample(body: Schema, options: ExampleOptions): Data {
  const wanted = markedPaths(body, options);
  let values = 0;

  const isIncluded = (parent: Schema, path: readonly string[], schema: Schema): boolean => {
    const name = path.at(-1)!;
    if (parent.requires(name) || wanted.some((each) => path.every((key, i) => each[i] === key))) return true;
    if (name === 'password' && parent.properties.has('email')) return true;
    if (parent.declaresRequired || path.length > 1 || schema.type === 'array') return false;
    // The schema is silent, so the example has the fields for which a server rarely has a default.
    if (schema.choices.length > 0) return !('default' in schema.keywords);
    if (isIdName(name)) return schema.type !== undefined && options.reference(path, schema) !== undefined;
    return schema.type === 'string' && /^(email|password|user_?name)$/.test(snakeCase(name));
  };

  const value = (schema: Schema, path: readonly string[], ancestors: readonly Schema[]): unknown => {
    if (++values > VALUES_MAX) throw new ExampleTooLarge();
    if (ancestors.includes(schema)) return schema.type === 'array' ? [] : null;
    const inside = [...ancestors, schema];
    if (schema.type === 'array') {
      const { items, keywords } = schema;
      const isUseful = items.type !== undefined && !inside.includes(items);
      const count = typeof keywords.minItems === 'number' ? keywords.minItems : Number(isUseful);
      return Array.from({ length: Math.min(count, VALUES_MAX) }, () => value(items, path, inside));
    }
    if (schema.type !== 'object')
      return options.reference(path, schema) ?? scalarExample(path.at(-1) ?? '', schema);
    const entries = [...schema.properties].flatMap(([name, each]) => {
      const at = [...path, name];
      // A nested record is named by its id, even though that id is read-only in the record's own schema.
      const id = name === 'id' && path.length > 0 ? options.reference(at, each) : undefined;
      if (id !== undefined) return [[name, id]];
      return isWritable(name, each) && isIncluded(schema, at, each) ? [[name, value(each, at, inside)]] : [];
    });
    return Object.fromEntries(entries);
  };

  return { ...objectOf(value(body, [], [])), ...options.fixed };
}

function isWritable(name: string, { keywords }: Schema): boolean {
  return keywords.readOnly !== true && !/[{}]/.test(name);
}

/** The fields that are most likely to store any text, and then those for a number or an address. */
function markedPaths(body: Schema, { related, fixed, reference }: ExampleOptions): string[][] {
  const fieldsIn = (parent: Schema, above: readonly string[]) =>
    [...parent.properties]
      .filter(
        ([name, each]) => isWritable(name, each) && !each.keywords.deprecated && !Object.hasOwn(fixed, name),
      )
      .map(([name, schema]) => ({ name, schema, path: [...above, name], isRequired: parent.requires(name) }));
  const own = fieldsIn(body, []);
  const isText = ({ name, schema, isRequired }: (typeof own)[number]): boolean =>
    isFreeText(name, schema) && (isRequired || !SETTING.test(snakeCase(name)));
  const hasText =
    Object.keys(fixed).length > 0 || own.some((each) => isText(each) && !SETTING.test(each.name));
  const nested = own
    .filter(({ schema }) => schema.type === 'object')
    .filter(({ schema, isRequired }) => isRequired || (!hasText && !schema.properties.has('id')))
    .slice(0, NESTED_OBJECTS_MAX)
    .flatMap(({ schema, path }) => fieldsIn(schema, path));
  const texts = [...own, ...nested].filter(isText);
  const others = own.filter(
    ({ name, schema }) =>
      schema.type !== 'object' &&
      !isIdName(name) &&
      schema.choices.length === 0 &&
      (['integer', 'number'].includes(schema.type!) || /^(email|ur.)$/.test(textFormat(name, schema) ?? '')),
  );
  const score = ({ name, path, isRequired }: (typeof own)[number]): number =>
    3 * Number(PROSE.test(snakeCase(name))) +
    2 * related.filter((each) => each.properties.has(path[0]!)).length +
    2 * Number(isRequired) +
    Number(!snakeCase(name).includes('_')) +
    0.5 * Number(/^(name|title)$/i.test(name)) -
    4 * path.length;
  // An integer that may be null is often a foreign key.
  const spare = others.filter(
    ({ name, schema }) =>
      texts.length === 0 ||
      (!schema.isNullable && related.every((each) => each.properties.get(name)?.type === schema.type)),
  );
  const paths: string[][] = [];
  for (const { path, schema } of [texts, spare].flatMap((each) =>
    each.toSorted((a, b) => score(b) - score(a)),
  ))
    if (paths.length < TEXT_FIELDS && reference(path, schema) === undefined) paths.push(path);
  return paths;
}
