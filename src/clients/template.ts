/**
 * Placeholders in the texts of a description: `{name}` or `{name|filter}`. `{{name}}` is the text `{name}`.
 * Other braces, and a shell's `${name}`, are ordinary text.
 */
import { BadInputError } from '../core/errors.ts';
import { isRecord } from '../core/record.ts';
import { ExactNumber, jsonText, parseExactly } from './exact-number.ts';

/** The value of a placeholder, or undefined if it has none. */
export type Variables = (name: string) => unknown;

export interface Placeholder {
  readonly name: string;
  readonly filter: string | undefined;
}

const NAME = String.raw`[A-Za-z][\w.-]*`;
const PLACEHOLDER = new RegExp(String.raw`\{(\{${NAME}\})\}|(?<!\$)\{(${NAME})(?:\|(\w+))?\}`, 'g');
const LINK_REQUEST = new RegExp(String.raw`^\s*[A-Z]+\s+\{(${NAME})\}\s*$`);
const UUID_DIGITS = 12;

export function urlEncoded(value: unknown): string {
  return encodeURIComponent(textOf(value));
}

export const FILTERS: Readonly<Record<string, (value: unknown) => unknown>> = {
  string: textOf,
  integer: (value) => (/^-?(0|[1-9]\d*)$/.test(textOf(value)) ? parseExactly(textOf(value)) : value),
  json: jsonText,
  url: urlEncoded,
  base64: (value) => Buffer.from(textOf(value)).toString('base64'),
  uuid: (value) => `00000000-0000-4000-8000-${textOf(value).padStart(UUID_DIGITS, '0')}`,
};

export function textOf(value: unknown): string {
  return typeof value === 'object' ? jsonText(value) : String(value);
}

/** A placeholder stands between each two texts. */
export function parseTemplate(template: string): { texts: string[]; placeholders: Placeholder[] } {
  const texts: string[] = [];
  const placeholders: Placeholder[] = [];
  let text = '';
  let end = 0;
  for (const { 0: whole, 1: escaped, 2: name, 3: filter, index } of template.matchAll(PLACEHOLDER)) {
    text += template.slice(end, index) + (escaped ?? '');
    end = index + whole.length;
    if (name === undefined) continue;
    texts.push(text);
    placeholders.push({ name, filter });
    text = '';
  }
  return { texts: [...texts, text + template.slice(end)], placeholders };
}

export function valueFor({ name, filter }: Placeholder, variables: Variables): unknown {
  const value = variables(name);
  if (value === undefined) throw new BadInputError('bad-description', `{${name}} has no value`);
  return filter === undefined ? value : FILTERS[filter]!(value);
}

/** `encode` applies to each value that the filter `url` has not encoded already. */
export function fillText(template: unknown, variables: Variables, encode = textOf): string {
  const { texts, placeholders } = parseTemplate(String(template));
  const values = placeholders.map((each) =>
    (each.filter === 'url' ? textOf : encode)(valueFor(each, variables)),
  );
  return texts.map((text, i) => text + (values[i] ?? '')).join('');
}

export function fillFields(fields: object | undefined, variables: Variables): Record<string, string> {
  return Object.fromEntries(
    Object.entries(fields ?? {}).map(([name, each]) => [name, fillText(each, variables)]),
  );
}

/** A string that is only a placeholder becomes its value, so that a number stays a number. */
export function fillData(data: unknown, variables: Variables): unknown {
  if (Array.isArray(data)) return data.map((each) => fillData(each, variables));
  if (isObject(data))
    return Object.fromEntries(
      Object.entries(data).map(([name, each]) => [fillText(name, variables), fillData(each, variables)]),
    );
  if (typeof data !== 'string') return data;
  const { texts, placeholders } = parseTemplate(data);
  const isWhole = placeholders.length === 1 && texts.join('') === '';
  return isWhole ? valueFor(placeholders[0]!, variables) : fillText(data, variables);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !(value instanceof ExactNumber);
}

export interface Occurrence extends Placeholder {
  readonly path: readonly (string | number)[];
}

/** All placeholders in the keys and strings of the data. */
export function placeholdersIn(data: unknown, path: Occurrence['path'] = []): Occurrence[] {
  if (typeof data === 'string') return parseTemplate(data).placeholders.map((each) => ({ ...each, path }));
  if (Array.isArray(data)) return data.flatMap((each, i) => placeholdersIn(each, [...path, i]));
  if (!isObject(data)) return [];
  return Object.entries(data).flatMap(([name, each]) => [
    ...placeholdersIn(name, [...path, name]),
    ...placeholdersIn(each, [...path, name]),
  ]);
}

/** A step without the texts in which braces have a meaning of their own. */
export function templatesIn(step: object): object {
  const { pattern: _pattern, graphql: _graphql, save, ...rest } = step as Record<string, unknown>;
  const paths = Object.entries(save ?? {}).map(([name, each]) => [name, isObject(each) ? each.from : each]);
  return { ...rest, save: Object.fromEntries(paths) };
}

/** The name of the placeholder that is the whole URL of a request, as in `GET {task}`. */
export function linkNameIn(request = ''): string | undefined {
  return LINK_REQUEST.exec(request)?.[1];
}

/** The value of a name such as `record.title`. A value under the whole name comes before a field. */
export function dottedValue(name: string, variables: Variables): unknown {
  const value = variables(name);
  const dot = name.lastIndexOf('.');
  if (value !== undefined || dot < 0) return value;
  const parent = dottedValue(name.slice(0, dot), variables);
  const field = name.slice(dot + 1);
  const hasField = (isObject(parent) || Array.isArray(parent)) && Object.hasOwn(parent, field);
  return hasField ? (parent as Record<string, unknown>)[field] : undefined;
}

/** The value of `{env.NAME}` or `{settings.NAME}`. */
export function globalValue(name: string, settings: Readonly<Record<string, unknown>>): unknown {
  if (name.startsWith('env.')) return process.env[name.slice('env.'.length)];
  return name.startsWith('settings.') ? settings[name.slice('settings.'.length)] : undefined;
}

/** Splits at spaces outside quotes. It comes before filling, so a value never becomes two words. */
export function wordsOf(line: string | readonly unknown[]): string[] {
  if (typeof line !== 'string') return line.map(String);
  const words = line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}
