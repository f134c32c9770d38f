/** Reduces an impossible read of a list to one element, which a report can show in place of the list. */
import { canonicalText } from '../lib/canonical.ts';
import type { Call } from './calls.ts';
import type { Semantics } from './semantics.ts';
import type { Witness } from './witness.ts';

/** An element that only one of the witness's last state and last result has. `calls` are its part. */
export function differingElement(
  semantics: Semantics,
  { state, last }: Witness,
  calls: readonly Call[],
): unknown {
  const [expected, { output }] = [semantics.valueOf(state), semantics.opOf(last.cls)];
  if (!Array.isArray(output)) return undefined;
  if (Array.isArray(expected)) return [...onlyIn(expected, output), ...onlyIn(output, expected)][0];
  // The state of a set's part for one element only says whether the element is present.
  if (typeof expected !== 'boolean') return undefined;
  for (const { cls } of calls) {
    const role = semantics.model.collection?.role(semantics.opOf(cls));
    if (role !== undefined && 'value' in role) return role.value;
  }
  return undefined;
}

function onlyIn(list: readonly unknown[], other: readonly unknown[]): unknown[] {
  const texts = new Set(other.map(canonicalText));
  return list.filter((element) => !texts.has(canonicalText(element)));
}
