/** A short body that a schema accepts: its required fields, and enough text fields to hold marks. */
import { type Data, objectOf } from './data.ts';
import { isChoiceName, isCredentialName, isIdName, isProseName, snakeCase } from './names.ts';
import { isFreeText, PLAIN_TEXT, scalarExample, textFormat } from './scalar-example.ts';
import type { Schema } from './schema.ts';

/** A lost update shows when two writers change different fields. */
const TEXT_FIELDS = 2;
const VALUES_MAX = 200;
/** The number of nested objects that are searched for text. A type may link to hundreds of others. */
const NESTED_OBJECTS_MAX = 3;
/** Servers often restrict such a text without saying so in the schema. */
const SETTING = /^default_|(^|_)(field|filter|interval|path|image|pattern)s?$/;
/** What the description of a field may say although its schema does not. */
const SAYS_REQUIRED = /(^|\. |\()(required|mandatory)(\.|\)|$)/i;
const SAYS_OPTIONAL = /\b(optional|if|when|only|defaults?)\b/i;
const SAYS_READ_ONLY = /\b(output|read).only\b|\b(assigned|generated|set) by\b|\bcannot change\b/i;
const SAYS_SYNTAX = /\b(encoded|expression|separated|one of|such as|valid|cron|regex|json|existing)\b/i;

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
    // A constant tells the server which alternative an object is.
    if (schema.choices.length === 1 && (path.length > 1 || 'const' in schema.keywords)) return true;
    if (SAYS_REQUIRED.test(schema.description)) return true;
    if (name === 'password') return parent.properties.has('email') || parent.properties.has('username');
    if (path.length > 1 || !mayBeRequired(parent, schema)) return false;
    if (!isIdName(name)) return isLikelyRequired(name, schema);
    if (SAYS_OPTIONAL.test(schema.description) || SETTING.test(snakeCase(name))) return false;
    return options.reference(path, schema) !== undefined || isNaturalKey(name, schema);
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
    if (entries.length > 0 || path.length === 0) return Object.fromEntries(entries);
    // An object that selects another record needs a field, even if its schema requires none.
    const [name, first] = [...schema.properties].find((each) => isWritable(...each)) ?? [];
    const selector = first?.type === 'string' ? options.reference([...path, name!], first) : undefined;
    return selector === undefined ? {} : { [name!]: selector };
  };

  return { ...objectOf(value(body, [], [])), ...options.fixed };
}

/** Sentences about the parts of an example that the schema leaves in doubt. */
export function exampleDoubts(body: Schema, example: Data): string[] {
  const restricted = [...body.properties].filter(([name, each]) => hasUnknownSyntax(name, each));
  const guessed = restricted.filter(([name]) => example[name] === PLAIN_TEXT);
  const omitted = restricted.filter(([name, each]) => !(name in example) && mayBeRequired(body, each));
  const empty = [...body.properties].filter(([name]) => /^\[?\{\}/.test(JSON.stringify(example[name] ?? 0)));
  const sentence = (start: string, fields: typeof restricted): string[] =>
    fields.length === 0 ? [] : [`${start} ${fields.map(([name]) => name).join(', ')}.`];
  return [
    ...sentence('The server may need another value for', [...guessed, ...empty]),
    ...sentence('The document marks no field as required, so the server may also need', omitted),
  ];
}

/** An id that the client chooses beside that of the server, such as a serial number. */
export function isNaturalKey(name: string, schema: Schema): boolean {
  return /unique/i.test(name) && schema.type === 'string';
}

function hasUnknownSyntax(name: string, schema: Schema): boolean {
  if (!isFreeText(name, schema) || isProseName(name)) return false;
  return isChoiceName(name) || SETTING.test(snakeCase(name)) || SAYS_SYNTAX.test(schema.description);
}

/** Whether a schema that marks no field as required also gives no sign that this field is optional. */
function mayBeRequired(parent: Schema, { type, keywords, isNullable, description }: Schema): boolean {
  if (parent.declaresRequired || (type !== 'string' && type !== 'integer')) return false;
  if (isNullable || 'default' in keywords || keywords.deprecated || keywords.readOnly) return false;
  return !SAYS_READ_ONLY.test(description) && !/^optional/i.test(description);
}

/** Whether a server rarely has a default for the field, and a valid value is known. */
function isLikelyRequired(name: string, schema: Schema): boolean {
  if (schema.choices.length > 0) return !schema.choices.includes(0);
  if (schema.type !== 'string' || isCredentialName(name)) return false;
  const format = textFormat(name, schema);
  if (format === 'absolute-path' || /^(email|user_?name|(target_)?url)$/.test(snakeCase(name))) return true;
  if (format?.startsWith('date') || SAYS_OPTIONAL.test(schema.description)) return false;
  return Boolean(schema.example) && scalarExample(name, schema) !== PLAIN_TEXT;
}

function isWritable(name: string, { keywords }: Schema): boolean {
  return keywords.readOnly !== true && !/[{}]/.test(name);
}

/** The fields that store any text. A body without such a field gets one other field that can hold a mark. */
function markedPaths(body: Schema, { related, fixed, reference }: ExampleOptions): string[][] {
  const fieldsIn = (parent: Schema, above: readonly string[]) =>
    [...parent.properties]
      .filter(
        ([name, each]) => isWritable(name, each) && !each.keywords.deprecated && !Object.hasOwn(fixed, name),
      )
      .map(([name, schema]) => ({ name, schema, path: [...above, name], isRequired: parent.requires(name) }))
      .filter(({ schema, isRequired }) => isRequired || !SAYS_READ_ONLY.test(schema.description));
  const own = fieldsIn(body, []);
  const isText = ({ name, schema, isRequired }: (typeof own)[number]): boolean =>
    isFreeText(name, schema) && (isProseName(name) || (isRequired && !hasUnknownSyntax(name, schema)));
  const hasName = own.some(
    ({ name, schema, isRequired }) => isRequired && isProseName(name) && schema.type === 'string',
  );
  const hasText = Object.keys(fixed).length > 0 || hasName || own.some(isText);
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
    3 * Number(isProseName(name)) +
    2 * related.filter((each) => each.properties.has(path[0]!)).length +
    2 * Number(isRequired) +
    Number(!snakeCase(name).includes('_')) +
    2 * Number(/name$/i.test(name) && !isProseName(name)) +
    0.5 * Number(/^(name|title)$/i.test(name)) -
    4 * path.length;
  const best = (fields: typeof own, count: number): string[][] => {
    const paths: string[][] = [];
    for (const { path, schema } of fields.toSorted((a, b) => score(b) - score(a)))
      if (paths.length < count && reference(path, schema) === undefined) paths.push(path);
    return paths;
  };
  const paths = best(texts, TEXT_FIELDS);
  if (paths.length > 0 || (hasName && Object.keys(fixed).length === 0)) return paths;
  const unknown = [...own, ...nested].filter(
    ({ name, schema }) => isFreeText(name, schema) && !hasUnknownSyntax(name, schema),
  );
  const required = others.filter(
    ({ name, schema, isRequired }) =>
      isRequired || (mayBeRequired(body, schema) && isLikelyRequired(name, schema)),
  );
  return [required, unknown, others].flatMap((each) => best(each, 1)).slice(0, 1);
}
