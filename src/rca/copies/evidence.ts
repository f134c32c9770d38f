/** Checks by experiment that a suspected write is what the observer has missed, or has seen too much of. */
import type { Suspect } from './suspects.ts';
import type { Trail } from './trail.ts';
import { NEVER, type Transfer } from './transfers.ts';

export interface Evidence {
  readonly suspect: Suspect;
  readonly trail: Trail;
  /** The first response that showed the write to a client: that of the write itself, or of a read. */
  readonly exposure: { readonly op: number; readonly response: Transfer };
  /** The moment at which the copies are counted: that of the observer, or else the end of the trail. */
  readonly at: number;
}

/** Undefined if the experiment refutes the suspicion, or ends too early to confirm it. */
export function evidenceOf(suspect: Suspect, trail: Trail): Evidence | undefined {
  const { differences } = trail;
  const { op, observer, symptom } = suspect;
  const { end } = differences;
  if (trail.nodes.every((node) => trail.receiptsOf(node, end).length === 0)) return undefined;
  if (hasLeftNodes(trail)) return undefined;
  const isSeen = observer !== undefined && differences.isInResultOf(observer);
  if (isSeen !== (symptom === 'extra')) return undefined;
  const invoked = observer === undefined ? NEVER : differences.invokedAt(observer);
  const exposer = firstExposer(trail, suspect, symptom === 'extra' ? end : Math.min(invoked, end));
  const response = exposer === undefined ? undefined : trail.exchangeOf(exposer)?.response;
  if (response === undefined) return undefined;
  const at = Math.min(lastMomentOf(trail, observer), end - 1);
  // After the runs have parted ways, only a value that no longer exists is known to stay absent.
  if (at < lastMomentOf(trail, observer) && !trail.isGone(at)) return undefined;
  return { suspect, trail, exposure: { op: exposer ?? op, response }, at };
}

/** A service that a node calls, such as Maelstrom's `lin-kv`, may keep a copy that the trail lacks. */
function hasLeftNodes({ nodes, carriers }: Trail): boolean {
  return carriers.some(({ to, opener }) => !nodes.includes(to) && nodes.includes(opener));
}

/** The moment up to which the two runs must take the same actions. */
export function lastMomentOf({ differences }: Trail, observer: number | undefined): number {
  return observer === undefined ? differences.actions.length - 1 : differences.completedAt(observer);
}

/** The write if it got its response in time, or else the first operation whose result had its value. */
function firstExposer({ differences }: Trail, { op, symptom }: Suspect, before: number): number | undefined {
  const { history } = differences;
  const outcomes = symptom === 'extra' ? ['ok', 'fail'] : ['ok'];
  if (differences.completedAt(op) < before && outcomes.includes(history.outcomeOf(op))) return op;
  for (let i = op + 1; i < history.length; i++) {
    if (history.typeAt(i) !== 'ok' || !history.isClient(i)) continue;
    const read = history.pairOf(i);
    if (differences.completedAt(read) < before && differences.isInResultOf(read)) return read;
  }
  return undefined;
}
