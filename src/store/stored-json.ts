/**
 * Reads and writes the JSON files that faultline stores: versioned on the way out, validated on the way in.
 */
import { join } from 'node:path';
import type * as v from 'valibot';
import { BadInputError } from '../core/errors.ts';
import { FORMAT_VERSIONS, type Format, newerFormatError } from '../core/format-versions.ts';
import { STORED_JSON_DEPTH_MAX } from '../core/limits.ts';
import { findProblem } from '../core/schema.ts';
import { readContained } from './contained-file.ts';

/** A kind of stored file whose content has type `T`. */
export interface StoredFormat<T> {
  readonly format: Format;
  readonly schema: v.GenericSchema;
  /** The error code for a damaged file. */
  readonly code: string;
  /** Builds the value from valid content, which excludes `version`. */
  readonly build: (content: Readonly<Record<string, unknown>>) => T;
}

export class DamagedFileError extends BadInputError {
  /** What is wrong with the content. */
  readonly reason: string;

  constructor(code: string, where: string, reason: string, cause?: unknown) {
    super(code, `${where} is damaged: ${reason}`, cause);
    this.reason = reason;
  }
}

/** The validated content of a file in `dir`, or null if there is none. Throws `BadInputError`. */
export function readStored<T>(dir: string, name: string, format: StoredFormat<T>): T | null {
  const text = readContained(dir, name);
  return text === null ? null : parseStored(text, join(dir, name), format);
}

/** `where` names the text in error messages. */
export function parseStored<T>(text: string, where: string, stored: StoredFormat<T>): T {
  const damaged = (reason: string, cause?: unknown) =>
    new DamagedFileError(stored.code, where, reason, cause);
  let value: unknown;
  try {
    value = JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch (thrown) {
    throw damaged('it is not JSON', thrown);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw damaged('it is not a JSON object');
  const { version = 1, ...content } = value as Readonly<Record<string, unknown>>;
  if (typeof version !== 'number' || !Number.isInteger(version) || version < 1)
    throw damaged('its version is not a positive integer');
  if (version > FORMAT_VERSIONS[stored.format]) throw newerFormatError(stored.format, where, version);
  if (isDeeperThan(content, STORED_JSON_DEPTH_MAX))
    throw damaged(`values are nested deeper than ${STORED_JSON_DEPTH_MAX}`);
  const problem = findProblem(stored.schema, content);
  if (problem !== undefined) throw damaged(problem.message);
  return stored.build(content);
}

function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth === 0 || Object.values(value).some((each) => isDeeperThan(each, depth - 1));
}

/** The text of a stored file, with its version as the first field. */
export function storedText(format: Format, content: object): string {
  return `${JSON.stringify({ version: FORMAT_VERSIONS[format], ...content }, null, 2)}\n`;
}
