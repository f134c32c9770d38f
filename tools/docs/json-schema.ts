/** What the JSON Schemas of targets and suites have in common. */
import { type JsonSchema, toJsonSchema } from '@valibot/to-json-schema';
import type * as v from 'valibot';

export type { JsonSchema };

const UNIT = 'us|ms|s|min|m|h|d';
/** The texts that `parseDuration` reads, and a few more. */
export const DURATION_PATTERN = String.raw`^\s*([-+]?[\d.]+(e[-+]?\d+)? ?(${UNIT})?|([\d.]+(${UNIT}))+)\s*$`;

/** `durationPattern` applies to each duration that is written as a text. */
export function jsonSchemaOf(schema: v.GenericSchema, durationPattern: string): JsonSchema {
  return toJsonSchema(schema, {
    // JSON Schema cannot express the range of a duration that has a unit.
    ignoreActions: ['check'],
    overrideAction({ valibotAction, jsonSchema }) {
      const { metadata } = valibotAction as { metadata?: { isDuration?: true } };
      const { isDuration: _, ...rest } = jsonSchema as JsonSchema & { isDuration?: true };
      return metadata?.isDuration ? { ...rest, pattern: durationPattern } : undefined;
    },
  });
}

/** The schema and all schemas within it, without following references. */
export function schemasIn(schema: JsonSchema): JsonSchema[] {
  const { properties = {}, $defs = {}, anyOf = [], allOf = [], items, additionalProperties } = schema;
  const parts = [
    ...Object.values(properties),
    ...Object.values($defs),
    ...anyOf,
    ...allOf,
    items,
    additionalProperties,
  ];
  return [schema, ...parts.flat().flatMap((part) => (typeof part === 'object' ? schemasIn(part) : []))];
}
