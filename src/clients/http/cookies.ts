/**
 * The cookies and CSRF tokens of one login. The jar ignores `Domain` and `Secure`: its cookies go only to the
 * target, which is often configured for a public name behind a TLS proxy.
 */
import type { Cookie } from 'set-cookie-parser';
import type { Response } from '../protocol.ts';
import type { Texts } from './message.ts';
import type { Page } from './page.ts';

const COOKIES_MAX = 180;
/** The header in which frameworks expect the value of their CSRF cookie. */
const CSRF_HEADERS: Texts = {
  csrftoken: 'x-csrftoken',
  'XSRF-TOKEN': 'x-xsrf-token',
  'CSRF-TOKEN': 'x-csrf-token',
  csrf_token: 'x-csrf-token',
  csrf_access_token: 'x-csrf-token',
};
/** Some frameworks keep the token in this cookie. In csurf it holds the secret from which tokens derive. */
const LAST_RESORT: Texts = { _csrf: 'x-csrf-token' };

interface Stored {
  readonly name: string;
  readonly value: string;
  readonly path: string;
}

export async function cookiesSetBy({ headers }: Response): Promise<Cookie[]> {
  const lines = headers?.['set-cookie'] as string[] | undefined;
  if (lines === undefined) return [];
  return (await import('set-cookie-parser')).parseSetCookie(lines, { decodeValues: false, split: false });
}

/** The decoded values by name. */
export function cookieValues(cookies: readonly Pick<Cookie, 'name' | 'value'>[]): Texts {
  return Object.fromEntries(
    cookies.map(({ name, value }) => {
      try {
        return [name, decodeURIComponent(value)];
      } catch {
        return [name, value];
      }
    }),
  );
}

export class CookieJar {
  #cookies: Stored[] = [];
  /** The CSRF tokens from response headers and meta tags, by the request header that returns them. */
  readonly #tokens: Record<string, string> = {};

  get values(): Texts {
    return cookieValues(this.#cookies);
  }

  get csrfHeaders(): Texts {
    const tokens = { ...this.#headersFromCookies(CSRF_HEADERS), ...this.#tokens };
    return Object.keys(tokens).length > 0 ? tokens : this.#headersFromCookies(LAST_RESORT);
  }

  #headersFromCookies(headersByCookie: Texts): Texts {
    const { values } = this;
    const headers = Object.entries(headersByCookie).flatMap(([name, header]) => {
      const value = values[name] ?? values[`__Host-${name}`] ?? values[`__Secure-${name}`];
      return value === undefined ? [] : [[header, value]];
    });
    return Object.fromEntries(headers);
  }

  store(cookies: readonly Cookie[], requestPath: string, { headers }: Response): void {
    for (const { name, value, path: given, maxAge, expires } of cookies) {
      const path = given?.startsWith('/') ? given : requestPath.split('?')[0]!.replace(/\/[^/]*$/, '') || '/';
      // A fault may have moved the server's clock, so `Expires` counts from the server's own date.
      const serverMs = Date.parse(String(headers?.date)) || Date.now();
      const lifeMs = maxAge === undefined ? Number(expires) - serverMs : maxAge * 1000;
      const others = this.#cookies.filter((each) => each.name !== name || each.path !== path);
      this.#cookies = lifeMs <= 0 ? others : [...others, { name, value, path }].slice(-COOKIES_MAX);
    }
  }

  storeTokens({ headers = {} }: Response, page: Page | undefined): void {
    for (const name of Object.values(CSRF_HEADERS))
      if (typeof headers[name] === 'string') this.#tokens[name] = headers[name];
    const token = page?.meta['csrf-token'] ?? page?.meta._csrf;
    if (token) this.#tokens[page?.meta._csrf_header?.toLowerCase() || 'x-csrf-token'] = token;
  }

  /**
   * The value of the header `Cookie`. An expired cookie is sent too: the server must reject it, whereas it
   * may serve a request without the cookie as that of a visitor, who sees no data.
   */
  header(requestPath: string): string {
    const directory = `${requestPath.split('?')[0]}/`;
    return this.#cookies
      .filter(({ path }) => directory.startsWith(path.endsWith('/') ? path : `${path}/`))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ');
  }
}
