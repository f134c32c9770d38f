/** The vocabulary of conformance scenarios: HTTP requests, and expectations on their replies. */
import type { HttpRequest } from '../../../../src/index.ts';
import type { KubeObject } from '../../api/objects.ts';

export interface Reply {
  readonly status: number;
  /** The parsed lines of the body: one, except in a watch. Binary content is a list of bytes. */
  readonly lines: readonly unknown[];
}

export interface Exchange extends HttpRequest {
  readonly delayMs?: number;
  /** Disconnects from a watch once this holds. */
  until?(lines: readonly unknown[]): boolean;
}

/** Yields requests and is resumed with their replies. */
export type Script<T = void> = Generator<Exchange, T, Reply>;

export const JSON_PATCH = { 'content-type': 'application/json-patch+json' } as const;
export const APPLY = { 'content-type': 'application/apply-patch+yaml' } as const;
export const TABLE = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' } as const;

/** `line` is a method and a path, such as `GET /api/v1/pods?watch=1`. A string body is sent as it is. */
export function request(line: string, body: unknown = '', headers: HttpRequest['headers'] = {}): Exchange {
  const [, method = '', path = '', search = ''] = /^(\S+) ([^?]*)\??(.*)$/.exec(line)!;
  const query = Object.fromEntries(
    search.split('&').flatMap((pair) => (pair === '' ? [] : [pair.split(/=(.*)/, 2)])),
  );
  return { method, path, query, headers, body: typeof body === 'string' ? body : JSON.stringify(body) };
}

/** Sends a request, and returns the body of the reply. Throws unless it has the status and the pattern. */
export function* expect<T = KubeObject>(
  exchange: Exchange,
  status: number,
  pattern: unknown = {},
): Script<T> {
  const reply = yield exchange;
  const { method, path, query, body } = exchange;
  const what = `${method} ${path} ${JSON.stringify(query)} ${body.slice(0, 200)}`;
  check(what, { status: reply.status, body: reply.lines[0] }, { status, body: pattern });
  return reply.lines[0] as T;
}

/** The pattern of a `Status` response. */
export function failure(reason: string, message = /./): object {
  return { kind: 'Status', status: 'Failure', reason, message };
}

/** A pattern that admits no further fields. */
export function exactly(expected: unknown): (actual: unknown) => boolean {
  return (actual) => {
    const plain: unknown = JSON.parse(JSON.stringify(expected));
    return matches(actual, plain) && matches(plain, actual);
  };
}

export function check(what: string, actual: unknown, pattern: unknown): void {
  if (matches(actual, pattern)) return;
  const shown = (_: string, value: unknown) => (value instanceof RegExp ? String(value) : value);
  throw new Error(`${what}: expected ${JSON.stringify(pattern, shown)}, got ${JSON.stringify(actual)}`);
}

/** An object may have more fields than its pattern; `undefined` stands for a field that must be absent. */
function matches(actual: unknown, pattern: unknown): boolean {
  if (typeof pattern === 'function') return pattern(actual);
  if (pattern instanceof RegExp) return typeof actual === 'string' && pattern.test(actual);
  if (typeof pattern !== 'object' || pattern === null) return actual === pattern;
  if (typeof actual !== 'object' || actual === null) return false;
  if (Array.isArray(pattern) !== Array.isArray(actual)) return false;
  if (Array.isArray(pattern) && pattern.length !== (actual as unknown[]).length) return false;
  return Object.entries(pattern).every(([name, each]) => matches(Reflect.get(actual, name), each));
}

export function manifest(kind: string, name: string, metadata: object = {}, rest: object = {}): object {
  return { apiVersion: 'v1', kind, metadata: { name, ...metadata }, ...rest };
}

export function ownerOf({ apiVersion, kind, metadata: { name, uid } }: KubeObject): object {
  return { apiVersion, kind, name, uid };
}

/** The pattern of a list with exactly these names, in any order. */
export function named(...names: readonly string[]): object {
  const namesOf = (items: readonly KubeObject[]) => items.map(({ metadata }) => metadata.name).sort();
  return { items: (items: readonly KubeObject[]) => namesOf(items).join() === names.toSorted().join() };
}
