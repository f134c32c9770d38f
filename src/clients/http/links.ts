/**
 * Turns links and redirects into paths. Servers often write their configured public name into a URL, and no
 * request may leave the target. The host of a URL therefore never decides where a request goes.
 */
import type { Response } from '../protocol.ts';

const REDIRECT_STATUSES: readonly unknown[] = [301, 302, 303, 307, 308];

export interface Destination {
  /** The path and the query. */
  readonly path: string;
  readonly isSameOrigin: boolean;
}

/** Undefined unless the link is an HTTP URL, or relative to the path `from`. */
export function destination(
  link: string,
  from: string,
  origin: string = 'http://target.invalid',
): Destination | undefined {
  if (!URL.canParse(link, origin + from)) return undefined;
  const url = new URL(link, origin + from);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return undefined;
  return { path: url.pathname + url.search, isSameOrigin: url.origin === new URL(origin).origin };
}

export function redirection(
  { status, headers }: Response,
  from: string,
  origin?: string,
): Destination | undefined {
  const location = headers?.location;
  const isRedirect = REDIRECT_STATUSES.includes(status) && typeof location === 'string';
  return isRedirect ? destination(location, from, origin) : undefined;
}

/** The path without its query and its final slash. */
export function barePath(path: string): string {
  return path.replace(/\/?(\?.*)?$/, '');
}

export function differsByFinalSlash(a: string, b: string): boolean {
  const trimmed = (path: string): string => path.replace(/^([^?]*)\/(?=\?|$)/, '$1');
  return a !== b && trimmed(a) === trimmed(b);
}
