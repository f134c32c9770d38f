/** What a variant of a failure says about that failure. */
import { HANG } from '../core/hang-error.ts';
import { type Failure, isSameFailure, type VariantOutcome } from '../core/reproduction.ts';
import type { RunOutcome } from '../run.ts';

/** These end a run early, before it could show another failure. */
const FATAL = [HANG, 'livelock', 'node-exits'];

export function variantOutcomeOf({ results, history }: RunOutcome, failure: Failure): VariantOutcome {
  const found = results.flatMap(({ checker, anomalies }) => anomalies.map((each) => ({ ...each, checker })));
  if (found.some((each) => isSameFailure(each, failure))) return { kind: 'fails' };
  const other = found.find(({ checker }) => checker === failure.checker || FATAL.includes(checker));
  if (other !== undefined) return { kind: 'masked', reason: `it fails in another way: ${other.message}` };
  for (let i = 0; i < history.length; i++)
    if (history.isClient(i) && history.typeAt(i) === 'ok') return { kind: 'passes' };
  return { kind: 'idle' };
}
