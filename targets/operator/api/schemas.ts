/**
 * Validation and defaulting with the structural schemas of custom resources: types, bounds, patterns, enums,
 * required fields and defaults. An error message names the invalid field and what it accepts.
 */
import { type Fields, isFields, isSame } from './objects.ts';

export type Schema = {
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean';
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly pattern?: string;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
};

const TYPES: Readonly<Record<string, readonly [string, (value: unknown) => boolean]>> = {
  object: ['an object', isFields],
  array: ['a list', Array.isArray],
  string: ['a string', (value) => typeof value === 'string'],
  integer: ['an integer', Number.isSafeInteger],
  number: ['a number', Number.isFinite],
  boolean: ['true or false', (value) => typeof value === 'boolean'],
};

export function withDefaults(value: unknown, schema: Schema): unknown {
  if (value === undefined) return schema.default;
  if (Array.isArray(value)) return value.map((item) => withDefaults(item, schema.items ?? {}));
  if (!isFields(value) || schema.properties === undefined) return value;
  const filled = Object.entries(schema.properties).map(([name, each]) => [
    name,
    withDefaults(value[name], each),
  ]);
  return { ...value, ...Object.fromEntries(filled.filter(([, each]) => each !== undefined)) };
}

/** Returns a validation error, or null. `path` is the value's field path, empty for a whole object. */
export function validationError(value: unknown, schema: Schema, path = ''): string | null {
  const constraint = violatedConstraint(value, schema);
  if (constraint !== null) return `${path}: must be ${constraint}, not ${JSON.stringify(value)}`;
  if (isFields(value)) return fieldsError(value, schema, path);
  if (!Array.isArray(value)) return null;
  return (
    value.map((item, i) => validationError(item, schema.items ?? {}, `${path}[${i}]`)).find(Boolean) ?? null
  );
}

function violatedConstraint(
  value: unknown,
  { type, minimum, maximum, pattern, enum: choices }: Schema,
): string | null {
  if (type !== undefined && !TYPES[type]![1](value)) return TYPES[type]![0];
  if (minimum !== undefined && Number(value) < minimum) return `at least ${minimum}`;
  if (maximum !== undefined && Number(value) > maximum) return `at most ${maximum}`;
  if (pattern !== undefined && !new RegExp(pattern).test(String(value))) return `a match for ${pattern}`;
  return choices?.every((each) => !isSame(each, value)) ? `one of ${JSON.stringify(choices)}` : null;
}

function fieldsError(fields: Fields, schema: Schema, path: string): string | null {
  const { properties, additionalProperties, required = [] } = schema;
  const at = (name: string) => (path === '' ? name : `${path}.${name}`);
  // Schemas do not list the fields that all objects have.
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] || path === '' || path === 'metadata';
  for (const [name, value] of Object.entries(fields)) {
    const known = properties?.[name] ?? additionalProperties;
    if (known === undefined && properties !== undefined && !isOpen)
      return `${at(name)}: unknown field; expected ${Object.keys(properties).join(', ')}`;
    const problem = known === undefined ? null : validationError(value, known, at(name));
    if (problem !== null) return problem;
  }
  const missing = required.find((name) => fields[name] === undefined);
  return missing === undefined ? null : `${at(missing)}: is required`;
}
