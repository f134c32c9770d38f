/** Fills the placeholders of an HTTP step, which gives the message to send. */

import { SECRET_NAME } from '../../core/credentials.ts';
import type { HttpDescription } from '../../target/client-description.ts';
import { jsonText } from '../exact-number.ts';
import type { Step } from '../protocol.ts';
import {
  fillData,
  fillFields,
  fillText,
  placeholdersIn,
  textOf,
  urlEncoded,
  type Variables,
} from '../template.ts';

export type Texts = Readonly<Record<string, string>>;

export interface Message {
  readonly method: string;
  /** The path and the query. A message has no host, so it can go only to the node of its connection. */
  readonly path: string;
  /** The names are in lower case. */
  readonly headers: Texts;
  readonly body?: string | undefined;
}

export function isReadOnly(method: string): boolean {
  return method === 'GET' || method === 'HEAD';
}

/** A strict JSON:API server responds with 406 unless `Accept` names this type. */
export const JSON_API = 'application/vnd.api+json';

export function hasJsonApiBody(headers: Step['headers'] = {}): boolean {
  return Object.entries(headers).some(
    ([name, value]) => name.toLowerCase() === 'content-type' && String(value).startsWith(JSON_API),
  );
}

export function requestLine({ request = '' }: Step): { readonly method: string; readonly template: string } {
  const [, method = '', template = ''] = /^(\S+)\s*(.*)$/s.exec(request.trim()) ?? [];
  return { method, template };
}

export function filledPath(step: Step, variables: Variables): string {
  const query = new URLSearchParams(fillFields(step.query, variables)).toString().replaceAll('+', '%20');
  const filled = fillText(requestLine(step).template, variables, urlEncoded);
  const path = filled.replace(/[^!-~]+|["#<>{}]/g, encodeURIComponent);
  return query === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${query}`;
}

export function filledHeaders(step: Step, common: HttpDescription['headers'], variables: Variables): Texts {
  // Before the login, a header with the token has no value.
  const available = Object.entries(common ?? {}).filter(([, value]) =>
    placeholdersIn(value).every(({ name }) => variables(name) !== undefined),
  );
  return Object.fromEntries(
    [...available, ...Object.entries(step.headers ?? {})].map(([given, value]) => {
      const name = given.toLowerCase();
      return [name, fillText(value, variables, name === 'cookie' ? cookiePairs : textOf)];
    }),
  );
}

/**
 * The step's headers that carry a version or a record's key, each as ` [name: value]`. A header that has any
 * other value in it is left out, because that value may be a credential.
 */
export function shownHeaders({ headers = {} }: Step, variables: Variables): string {
  return Object.entries(headers)
    .filter(([header, value]) => {
      const names = placeholdersIn(value).map(({ name }) => name.split('.')[0]);
      const isOfRecord = names.length > 0 && names.every((name) => name === 'version' || name === 'key');
      return isOfRecord && !SECRET_NAME.test(header);
    })
    .map(([header, value]) => ` [${header}: ${fillText(value, variables)}]`)
    .join('');
}

/** A saved `header:set-cookie` is a list if the response sets several cookies. */
function cookiePairs(value: unknown): string {
  return Array.isArray(value) ? value.map((line) => String(line).split(';')[0]).join('; ') : textOf(value);
}

/** A form also gets the `hidden` fields that the step does not set. */
export function filledBody(
  { json, form, body }: Step,
  variables: Variables,
  hidden: Texts = {},
): { readonly body?: string; readonly type?: string } {
  if (json !== undefined) return { body: jsonText(fillData(json, variables)), type: 'application/json' };
  if (form === undefined)
    return body === undefined ? {} : { body: fillText(body, variables), type: 'text/plain' };
  const fields = new URLSearchParams({ ...hidden, ...fillFields(form, variables) });
  return { body: fields.toString(), type: 'application/x-www-form-urlencoded' };
}
