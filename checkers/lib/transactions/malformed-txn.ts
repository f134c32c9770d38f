/** Recognizes a response that does not fit the transaction that was invoked. */
import { canonicalText } from '../canonical.ts';
import type { IsMalformed } from '../malformed-responses.ts';

type Micro = readonly [f: string, key: unknown, value: unknown];

/**
 * `read` is the function of the micro-operations that return something, and `isResult` accepts their results.
 * A response that reports a write which was not invoked is never skipped: other reads may show that write.
 */
export function malformedTxn(read: string, isResult: (value: unknown) => boolean): IsMalformed {
  return ({ request, value }) => {
    if (!Array.isArray(request) || !request.every(isMicro)) return false;
    if (!Array.isArray(value)) return true;
    const invoked = new Set(request.map((micro) => canonicalText(micro)));
    const writes = value.filter(isMicro).filter(([f]) => f !== read);
    if (writes.some((micro) => !invoked.has(canonicalText(micro)))) return false;
    const fits = ([f, key]: Micro, i: number): boolean => {
      const micro: unknown = value[i];
      if (!isMicro(micro) || micro[0] !== f || micro[1] !== key) return false;
      return f !== read || isResult(micro[2] ?? null);
    };
    return value.length !== request.length || !request.every(fits);
  };
}

function isMicro(micro: unknown): micro is Micro {
  return Array.isArray(micro) && micro.length === 3 && typeof micro[0] === 'string';
}
