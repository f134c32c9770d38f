/**
 * Columnar table of rate limiter requests, by key. The number of permits granted is the completion's value,
 * zero for a failed request, and anywhere from zero to all for an indeterminate one.
 */

import { type History, type Key, NONE } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';
import { type Bound, boundOf, boundText, sameBound } from './bound.ts';

/** The requests to one limiter, in order of invocation. */
export interface Requests {
  readonly key: Key | undefined;
  /** History index of the invocation, and of the completion or `NONE`. */
  readonly invoke: number[];
  readonly complete: number[];
  readonly asked: number[];
  /** Permits certainly granted, and permits possibly granted. */
  readonly granted: number[];
  readonly grantedMost: number[];
  /**
   * The request has no concurrent requests, so its denial must be justified even if the limiter is otherwise
   * conservative.
   */
  readonly exact: boolean[];
  /** The bound carried by the requests themselves. */
  bound: Bound | undefined;
}

const TAKE = 'take';

/** Returns an error message if the history cannot be checked. */
export function requestsOf(history: History): readonly Requests[] | string {
  const byKey = new Map<Key | undefined, Requests>();
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    if (inputError !== undefined || (history.fAt(op.index) !== TAKE && op.outcome === 'fail')) return;
    const request = readRequest(history, op);
    if (typeof request === 'string')
      inputError = malformed({ index: op.index, f: history.fAt(op.index) }, request);
    else for (const limit of request.limits) inputError ??= add(byKey, request, limit);
  });
  return inputError ?? [...byKey.values()];
}

/** A limit that applies to a request. */
interface Limit {
  readonly key: Key | undefined;
  readonly bound: Bound | undefined;
}

interface Request extends ClientOp {
  readonly permits: number;
  readonly granted: number;
  readonly exact: boolean;
  readonly limits: readonly Limit[];
}

/** Returns an error message for a malformed request. */
function readRequest(history: History, op: ClientOp): Request | string {
  const { index, completion, outcome } = op;
  if (history.fAt(index) !== TAKE) return `is not a ${TAKE}`;
  const value = history.valueAt(index);
  const asked = parseRequest(value);
  if (asked === undefined)
    return `asks for ${formatValue(value)}, which is neither a number of permits nor {permits, …}`;
  const limits: Limit[] = [];
  for (const { key = history.keyAt(index), bound } of asked.limits) {
    if (typeof bound === 'string') return `asks for ${formatValue(value)}: ${bound}`;
    limits.push({ key, bound });
  }
  const output = outcome === 'ok' ? history.valueAt(completion) : 0;
  const granted = grantedOf(output, asked.permits);
  if (granted === undefined) return `returned ${formatValue(output)}, which is not a number of permits`;
  // A denial by one of several limits does not imply that the others are exhausted.
  return {
    index,
    completion,
    outcome,
    granted,
    limits,
    permits: asked.permits,
    exact: asked.exact && limits.length === 1,
  };
}

/** Returns an error message if the request is inconsistent with the others. */
function add(
  byKey: Map<Key | undefined, Requests>,
  request: Request,
  { key, bound }: Limit,
): string | undefined {
  const requests = byKey.get(key) ?? noRequests(key);
  byKey.set(key, requests);
  requests.bound ??= bound;
  if (bound !== undefined && !sameBound(requests.bound!, bound)) {
    const others = `and others under ${boundText(requests.bound!)}`;
    return malformed(
      { index: request.index, f: TAKE },
      `asks under the bound of ${boundText(bound)}, ${others}`,
    );
  }
  const { index, completion, outcome, permits, granted, exact } = request;
  requests.invoke.push(index);
  requests.complete.push(outcome === 'info' ? NONE : completion);
  requests.asked.push(permits);
  requests.granted.push(granted);
  requests.grantedMost.push(outcome === 'info' ? permits : granted);
  requests.exact.push(exact);
  return undefined;
}

function noRequests(key: Key | undefined): Requests {
  return {
    key,
    invoke: [],
    complete: [],
    asked: [],
    granted: [],
    grantedMost: [],
    exact: [],
    bound: undefined,
  };
}

interface RequestArgs {
  readonly permits: number;
  readonly exact: boolean;
  /** A limit without a key uses the operation's key. */
  readonly limits: readonly { readonly key?: Key; readonly bound: Bound | string | undefined }[];
}

/** Undefined if the value is malformed. */
function parseRequest(value: unknown): RequestArgs | undefined {
  const plain = { exact: false, limits: [{ bound: undefined }] };
  if (value === null || value === undefined) return { permits: 1, ...plain };
  if (typeof value === 'number') return isCount(value) ? { permits: value, ...plain } : undefined;
  if (typeof value !== 'object' || Array.isArray(value)) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const permits = fields.permits ?? 1;
  if (!isCount(permits)) return undefined;
  const exact = fields.exact === true;
  if (fields.limits === undefined) return { permits, exact, limits: [{ bound: boundOf(fields) }] };
  const limits = namedLimits(fields.limits);
  return limits === undefined ? undefined : { permits, exact, limits };
}

/** Each limit is `{name, ratePerS, burst}` or `{name, limit, windowMs}`. */
function namedLimits(value: unknown): RequestArgs['limits'] | undefined {
  if (!Array.isArray(value) || value.length === 0) return undefined;
  const all = value.map((each: unknown) => {
    const fields = (typeof each === 'object' && each !== null ? each : {}) as Readonly<
      Record<string, unknown>
    >;
    return typeof fields.name === 'string' ? { key: fields.name, bound: boundOf(fields) } : undefined;
  });
  return all.includes(undefined) ? undefined : (all as RequestArgs['limits']);
}

/** `true` means all requested permits; `false` and null mean none. */
function grantedOf(value: unknown, permits: number): number | undefined {
  if (value === true) return permits;
  if (value === false || value === null) return 0;
  return isCount(value) ? value : undefined;
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value) && value >= 0;
}

export function isMalformed(response: Response): boolean {
  return typeof readRequest(response.history, response) === 'string';
}
