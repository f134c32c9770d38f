/** Client requests to a scheduler, by job, tenant and worker. */

import { type History, isRecord, NONE } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';
import { areNumbers, areTexts, type Ledger, latestOf, ledgerOf } from './ledger.ts';

/** A job as it was submitted. */
export interface JobSpec {
  readonly id: string;
  readonly tenant: string;
  readonly cpu: number;
  readonly memory: number;
  readonly priority: number;
  /** Jobs that must succeed first. */
  readonly after: readonly string[];
  /** Maximum number of attempts, and how many of them fail. */
  readonly attempts: number;
  readonly failing: number;
}

export interface Quota {
  readonly name: string;
  readonly cpu: number;
  readonly memory: number;
  readonly slots: number;
}

/** Attempts of one request, as invocation indices; `NONE` if there is no such attempt. */
export interface Attempts {
  /** The first to succeed. */
  ok: number;
  /** The first that may have taken effect. */
  possible: number;
  /** The first with any outcome. */
  any: number;
}

export interface Submission extends Attempts {
  readonly spec: JobSpec;
  /** The last rejected attempt with an identical spec. */
  rejected: number;
}

export interface Requests {
  readonly submissions: ReadonlyMap<string, Submission>;
  readonly cancels: ReadonlyMap<string, Attempts>;
  readonly quotas: ReadonlyMap<string, Quota>;
  /** By worker number. */
  readonly drains: ReadonlyMap<number, Attempts>;
  /** The last ledger read and the operation that read it; null if there is none. */
  readonly last: { readonly op: number; readonly ledger: Ledger } | null;
  /** A summary of every ledger read; see `latestOf`. */
  readonly reads: readonly { readonly op: number; readonly latest: number }[];
}

/** Returns an error message if the history cannot be checked. */
export function requestsOf(history: History): Requests | string {
  const submissions = new Map<string, Submission>();
  const cancels = new Map<string, Attempts>();
  const quotas = new Map<string, Quota>();
  const drains = new Map<number, Attempts>();
  let last: Requests['last'] = null;
  const reads: { op: number; latest: number }[] = [];
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    const value = history.valueAt(index);
    const reject = (why: string) => {
      inputError ??= malformed({ index, f }, why);
    };
    if (f === 'submit') {
      if (!isJobSpec(value)) return reject(`takes ${formatValue(value)}, which is not a job`);
      const submission = submissions.get(value.id) ?? { spec: value, rejected: NONE, ...NO_ATTEMPTS };
      submissions.set(value.id, submission);
      count(submission, { history, index, outcome });
      const isRejected = outcome === 'fail' && history.errorAt(completion) === 'precondition-failed';
      if (isRejected && JSON.stringify(value) === JSON.stringify(submission.spec))
        submission.rejected = index;
    } else if (f === 'cancel') {
      if (typeof value !== 'string') return reject(`takes ${formatValue(value)}, which is not a job id`);
      count(attemptsAt(cancels, value), { history, index, outcome });
    } else if (f === 'drain') {
      if (typeof value !== 'number')
        return reject(`takes ${formatValue(value)}, which is not a worker number`);
      count(attemptsAt(drains, value), { history, index, outcome });
    } else if (f === 'tenant') {
      if (!isQuota(value)) return reject(`takes ${formatValue(value)}, which is not a tenant`);
      quotas.set(value.name, value);
    } else if (f === 'ledger' && outcome === 'ok') {
      const ledger = ledgerOf(history.valueAt(completion));
      if (ledger === undefined) return reject('returned something other than a ledger');
      last = { op: index, ledger };
      reads.push({ op: index, latest: latestOf(ledger) });
    }
  });
  return inputError ?? { submissions, cancels, quotas, drains, last, reads };
}

const NO_ATTEMPTS: Attempts = { ok: NONE, possible: NONE, any: NONE };

function attemptsAt<Key>(all: Map<Key, Attempts>, key: Key): Attempts {
  if (!all.has(key)) all.set(key, { ...NO_ATTEMPTS });
  return all.get(key)!;
}

interface Attempt {
  readonly history: History;
  readonly index: number;
  readonly outcome: 'ok' | 'fail' | 'info';
}

function count(attempts: Attempts, { history, index, outcome }: Attempt): void {
  if (attempts.any === NONE) attempts.any = index;
  if (outcome === 'fail') return;
  if (attempts.possible === NONE) attempts.possible = index;
  if (outcome !== 'ok') return;
  if (attempts.ok === NONE || history.pairOf(index) < history.pairOf(attempts.ok)) attempts.ok = index;
}

function isJobSpec(value: unknown): value is JobSpec {
  return (
    isRecord(value) &&
    areTexts(value, ['id', 'tenant']) &&
    areNumbers(value, ['cpu', 'memory', 'priority', 'attempts', 'failing']) &&
    Array.isArray(value.after) &&
    value.after.every((id) => typeof id === 'string')
  );
}

function isQuota(value: unknown): value is Quota {
  return isRecord(value) && areTexts(value, ['name']) && areNumbers(value, ['cpu', 'memory', 'slots']);
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'ledger' && ledgerOf(value) === undefined;
}
