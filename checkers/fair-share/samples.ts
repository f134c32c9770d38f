/** Periodic samples of each tenant's share of a cluster. */

import type { History } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';

/** A tenant at one moment. */
export interface Share {
  readonly name: string;
  readonly weight: number;
  /** Its allocation, as a fraction of the cluster. */
  readonly share: number;
  /** The share that its next job would add; 0 if it has no demand or is at its limit. */
  readonly next: number;
}

export interface Sample {
  /** The operation that read the sample, and its completion time. */
  readonly op: number;
  readonly atNs: number;
  readonly shares: readonly Share[];
}

/** In completion order. Returns an error message if the history cannot be checked. */
export function samplesOf(history: History): readonly Sample[] | string {
  const samples: Sample[] = [];
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    if (f !== 'shares' || outcome !== 'ok') return;
    const shares = history.valueAt(completion);
    if (Array.isArray(shares) && shares.every(isShare))
      samples.push({ op: index, atNs: history.timeNsAt(completion), shares });
    else
      inputError ??= malformed(
        { index, f },
        `returned ${formatValue(shares)}, which is not a list of shares`,
      );
  });
  return inputError ?? samples.sort((a, b) => a.atNs - b.atNs);
}

function isShare(value: unknown): value is Share {
  const { name, weight, share, next } = (value ?? {}) as Partial<Share>;
  const areNumbers = [weight, share, next].every((each) => Number.isFinite(each) && Number(each) >= 0);
  return typeof name === 'string' && areNumbers && Number(weight) > 0;
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'shares' && !(Array.isArray(value) && value.every(isShare));
}
