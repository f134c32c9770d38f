/**
 * Validates the fields of a user's plug-in. Unlike a configuration file, a plug-in is a program and may keep
 * helpers and state in fields of its own, so an unknown field is normally only a warning.
 */
import { inspect } from 'node:util';
import * as v from 'valibot';
import { nearest } from '../core/nearest.ts';
import { isRecord } from '../core/record.ts';
import { strictFields } from '../core/schema.ts';

const warned = new Set<string>();

function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/**
 * An unknown field gets one warning per process, unless its name starts with an underscore. It is an error
 * only with `isStrict`, or if it resembles a required field that is missing. A class instance keeps its state
 * in fields, so only its known ones are checked.
 */
export function pluginFields(
  entries: v.ObjectEntries,
  owner: string,
  { isStrict = false } = {},
): v.GenericSchema {
  const withoutOwnFields = (value: unknown): unknown => {
    if (isStrict || !isPlainObject(value)) return value;
    const absent = Object.keys(entries).filter((name) => !(name in value));
    const checked = Object.entries(value).filter(([name]) => {
      if (Object.hasOwn(entries, name)) return true;
      if (name.startsWith('_')) return false;
      const near = nearest(name, absent);
      if (near !== undefined && !v.is(entries[near]!, undefined)) return true;
      const guess = near === undefined ? '' : `did you mean "${near}"? Otherwise `;
      warnOnce(
        `faultline ignores the field ${JSON.stringify(name)} of ${owner}; ${guess}prefix it with _ if it is yours`,
      );
      return false;
    });
    return Object.fromEntries(checked);
  };
  const plain = v.pipe(v.unknown(), v.transform(withoutOwnFields), strictFields(entries));
  const instance = v.object(entries);
  return v.lazy((value) => (isRecord(value) && !isPlainObject(value) ? instance : plain));
}

/**
 * The plug-in with guarded methods in place of its own. A class instance is unchanged: a copy would lose its
 * methods.
 */
export function withGuards<T extends object>(plugin: T, guards: Partial<T>): T {
  return isPlainObject(plugin) ? { ...plugin, ...guards } : plugin;
}

/**
 * Warns about the unknown fields of a part of a plug-in, and about unknown values of its declarations. These
 * are no errors, because a plug-in that is older than a declaration may have its own field of that name.
 * `fields` has the values of each declaration, and null for every other field.
 */
export function warnAboutDeclarations<Part extends object>(
  part: Part,
  owner: string,
  fields: Readonly<Record<keyof Part, readonly string[] | null>>,
): void {
  const entries = Object.keys(fields).map((name) => [name, v.optional(v.unknown())]);
  v.safeParse(pluginFields(Object.fromEntries(entries), owner), part);
  for (const [name, values] of Object.entries<readonly string[] | null>(fields)) {
    const value = Object(part)[name];
    if (values === null || value === undefined || values.includes(value)) continue;
    const advice = values.length === 0 ? 'omit it' : `use one of ${values.join(', ')}`;
    warnOnce(`faultline ignores the ${name} ${inspect(value)} of ${owner}; ${advice}`);
  }
}

function warnOnce(message: string): void {
  if (warned.has(message)) return;
  warned.add(message);
  process.emitWarning(message);
}
