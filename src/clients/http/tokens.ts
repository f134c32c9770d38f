/**
 * Lists the ways in which a request can carry a value of a login's response. Names only decide which way is
 * tried first; the target decides which one is used.
 */

import { SECRET_NAME } from '../../core/credentials.ts';
import type { Response } from '../protocol.ts';
import { LENGTH_MIN } from '../secrets.ts';
import type { Texts } from './message.ts';

const TOKENS_MAX = 6;
const DEPTH_MAX = 5;
const TOKEN = /^(?:(?:Bearer|Token|JWT) )?([!-~]{1,8192})$/;
/** Random tokens are at least this long. */
const RANDOM_LENGTH_MIN = 16;
const FORMS: readonly (readonly [header: string, prefix: string])[] = [
  ['authorization', 'Bearer '],
  ['authorization', 'Token '],
  ['authorization', ''],
  ['authorization', 'JWT '],
  ['x-auth-token', ''],
  ['x-access-token', ''],
  ['x-api-key', ''],
];

/** Values by their path, as `save` would name it. The likeliest token comes first. */
export type Tokens = ReadonlyMap<string, string>;

/** A header with one token, or null for the cookies alone. */
export type Carrier = { readonly path: string; readonly header: string; readonly prefix: string } | null;

export function possibleTokens({ body, headers = {} }: Response, cookies: Texts): Tokens {
  const values: [string, unknown][] = [
    ...leaves(body, []),
    ...Object.keys(headers)
      .filter((name) => SECRET_NAME.test(name) && !name.startsWith('access-control-'))
      .map((name): [string, unknown] => [`header:${name}`, headers[name]]),
    ...Object.entries(cookies).map(([name, value]): [string, unknown] => [`cookie:${name}`, value]),
  ];
  const tokens = values.flatMap(([path, value]): [string, string][] => {
    const token = typeof value === 'string' ? (TOKEN.exec(value)?.[1] ?? '') : '';
    return token.length >= LENGTH_MIN && !/^bearer$/i.test(token) ? [[path, token]] : [];
  });
  return new Map(tokens.sort((a, b) => likelihood(...b) - likelihood(...a)).slice(0, TOKENS_MAX));
}

function leaves(value: unknown, path: readonly string[]): [string, unknown][] {
  if (typeof value !== 'object' || value === null) return [[path.join('.') || '.', value]];
  if (path.length === DEPTH_MAX) return [];
  return Object.entries(value).flatMap(([name, each]) => leaves(each, [...path, name]));
}

function likelihood(path: string, token: string): number {
  const byLength = token.length >= RANDOM_LENGTH_MIN ? 1 : 0;
  if (/^cookie:|refresh|[cx]srf|expir/i.test(path)) return byLength;
  const name = path.split('.').at(-1)!;
  return byLength * 2 + (/access/i.test(name) ? 4 : /token|jwt|key|authorization/i.test(name) ? 3 : 0);
}

/** The likeliest carrier comes first. */
export function possibleCarriers(tokens: Tokens, hasCookies: boolean): Carrier[] {
  const paths = [...tokens.keys()];
  const echoes = paths
    .filter((path) => path.startsWith('header:') && path !== 'header:authorization')
    .map((path) => ({ path, header: path.slice('header:'.length), prefix: '' }));
  const carriers = [
    ...FORMS.flatMap(([header, prefix]) => paths.map((path) => ({ path, header, prefix }))),
    ...echoes,
  ];
  if (!hasCookies && carriers.length > 0) return carriers;
  const hasNamedToken = [...tokens].some((each) => likelihood(...each) > 2);
  return (carriers as Carrier[]).toSpliced(hasNamedToken ? 1 : 0, 0, null);
}

export function tokenHeader(carrier: Carrier, tokens: Tokens): Texts {
  const token = carrier && tokens.get(carrier.path);
  return carrier && token ? { [carrier.header]: carrier.prefix + token } : {};
}
