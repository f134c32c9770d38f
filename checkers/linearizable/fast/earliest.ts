/**
 * For a history that a procedure found illegal, finds the first return that no linearization gets past, since
 * root-cause analysis needs the earliest failure. Illegality is monotonic in the length of the prefix, so
 * bisection finds it, with one run of the procedure per step.
 */
import { type Call, isMandatory, optional } from '../calls.ts';
import type { Semantics } from '../semantics.ts';
import { prefixOf } from '../witness.ts';
import { checkFast, type FastVerdict } from './index.ts';

export interface Contradiction {
  /**
   * The contradictory calls, plus their helpers as optional calls that may take effect at any time or never.
   */
  readonly calls: readonly Call[];
  readonly last: Call;
}

export function earliestContradiction(
  semantics: Semantics,
  calls: readonly Call[],
  verdict: FastVerdict,
): Contradiction {
  const byReturn = calls.filter(isMandatory).sort((a, b) => a.ret - b.ret);
  let found = contradictionOf(calls, verdict);
  let legal = -1;
  // The procedure has usually found the earliest failure already, so try the preceding return first.
  let tried = positionOf(byReturn, found.last) - 1;
  while (tried > legal) {
    const prefix = prefixOf({ semantics, calls, last: byReturn[tried]! });
    const verdict = checkFast(semantics, prefix);
    if (verdict?.culprits === undefined) legal = tried;
    else found = contradictionOf(prefix, verdict);
    tried = (legal + positionOf(byReturn, found.last)) >> 1;
  }
  return found;
}

function contradictionOf(
  calls: readonly Call[],
  { culprits = [], helpers = [] }: FastVerdict,
): Contradiction {
  const blamed = culprits.map((position) => calls[position]!);
  const others = helpers.map((position) => optional(calls[position]!));
  const last = blamed.filter(isMandatory).reduce((latest, call) => (call.ret > latest.ret ? call : latest));
  return { calls: [...blamed, ...others].sort((a, b) => a.call - b.call), last };
}

function positionOf(byReturn: readonly Call[], { ret }: Call): number {
  let low = 0;
  let high = byReturn.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (byReturn[middle]!.ret < ret) low = middle + 1;
    else high = middle;
  }
  return low;
}
