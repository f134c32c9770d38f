/** Iterates over the client operations of a history, for checkers that scan. */
import { type History, NEMESIS_PROCESS, NONE, TYPE } from '../../src/index.ts';

/** An operation by its indices: of the invocation, and of the completion or `NONE`. */
export interface ClientOp {
  readonly index: number;
  readonly completion: number;
  readonly outcome: 'ok' | 'fail' | 'info';
}

/** In invocation order. The object is reused, so copy anything that must be retained. */
export function eachClientOp(history: History, visit: (op: ClientOp) => void): void {
  const { type, process, pair } = history.columns();
  const op = { index: 0, completion: NONE, outcome: 'ok' as ClientOp['outcome'] };
  for (let i = 0; i < type.length; i++) {
    if (type[i] !== TYPE.invoke || process[i] === NEMESIS_PROCESS) continue;
    op.index = i;
    op.completion = pair[i]!;
    op.outcome = history.outcomeOf(i);
    visit(op);
  }
}

/** The functions that clients called; for a long history, those of its first operations. */
export function clientFs(history: History, opsMax = 1000): ReadonlySet<string> {
  const seen = new Set<string>();
  const end = Math.min(history.length, opsMax);
  const count = history.fs.length;
  for (let i = 0; i < end && seen.size < count; i++) if (history.isClient(i)) seen.add(history.fAt(i));
  // Many tests read or drain only once, at their end.
  const awaitsRead = () => seen.size === 1 && (seen.has('add') || seen.has('enqueue'));
  for (let i = end; i < history.length && awaitsRead(); i++)
    if (history.isClient(i)) seen.add(history.fAt(i));
  return seen;
}
