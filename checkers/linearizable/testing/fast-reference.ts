/**
 * Compares a fast procedure with Wing and Gong. The verdicts must match, and the culprits must be illegal
 * both on their own and with all other calls present as optional, which shows that no other call is to blame.
 */
import { type Call, isMandatory, optional } from '../calls.ts';
import { earliestContradiction } from '../fast/earliest.ts';
import { checkFast, type FastVerdict } from '../fast/index.ts';
import type { Semantics } from '../semantics.ts';
import { prefixOf } from '../witness.ts';
import { isLinearizableByReference } from './reference.ts';

/** Describes the disagreement; undefined if they agree or the procedure does not apply. */
export function fastDisagreement(semantics: Semantics, calls: readonly Call[]): string | undefined {
  const fast = checkFast(semantics, calls);
  if (fast === undefined) return undefined;
  const reference = isLinearizableByReference(semantics, calls);
  if (fast.legal !== reference) return `${fast.procedure}: legal ${fast.legal}, reference ${reference}`;
  if (fast.legal) return undefined;
  const { procedure, culprits = [] } = fast;
  const mismatch =
    wrongCulprits(semantics, calls, new Set(culprits.map((position) => calls[position]!.call))) ??
    wrongEarliest(semantics, calls, fast);
  return mismatch && `${procedure}: ${mismatch}`;
}

/** `chosen` holds invocation indices. */
function wrongCulprits(
  semantics: Semantics,
  calls: readonly Call[],
  chosen: ReadonlySet<number>,
): string | undefined {
  const alone = calls.filter(({ call }) => chosen.has(call));
  const names = [...chosen].join(' ');
  if (isLinearizableByReference(semantics, alone))
    return `the culprits that began at ${names} alone are legal`;
  const blamed = calls.map((call) => (chosen.has(call.call) ? call : optional(call)));
  const relevant = blamed.filter((call) => isMandatory(call) || !semantics.isPure(call.cls));
  return isLinearizableByReference(semantics, relevant)
    ? `others can repair the culprits that began at ${names}`
    : undefined;
}

/** The last return of the earliest violation must be the first return that no linearization gets past. */
function wrongEarliest(
  semantics: Semantics,
  calls: readonly Call[],
  verdict: FastVerdict,
): string | undefined {
  const contradiction = earliestContradiction(semantics, calls, verdict);
  const { last } = contradiction;
  const culprits = contradiction.calls.filter(isMandatory);
  const prefix = prefixOf({ semantics, calls, last });
  const mismatch = wrongCulprits(semantics, prefix, new Set(culprits.map(({ call }) => call)));
  if (mismatch !== undefined) return `up to ${last.ret}, ${mismatch}`;
  const earlier = calls.filter(({ ret }) => ret < last.ret);
  if (earlier.length === 0) return undefined;
  const before = prefixOf({
    semantics,
    calls,
    last: earlier.reduce((latest, call) => (call.ret > latest.ret ? call : latest)),
  });
  if (checkFast(semantics, before) === undefined || isLinearizableByReference(semantics, before))
    return undefined;
  return `nothing gets past an earlier return than that at ${last.ret}`;
}

export function describeCalls(semantics: Semantics, calls: readonly Call[]): string {
  const lines = calls.map(({ call, ret, cls }, position) => {
    const { noun } = semantics.model.describe(semantics.opOf(cls));
    return `${position}: ${noun} ${call} to ${isMandatory({ call, ret, cls }) ? ret : 'open'}`;
  });
  return lines.join('\n');
}
