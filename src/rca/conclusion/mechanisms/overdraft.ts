/** Names the last debit of an overdrawn account, and the balance that its transfer had read. */
import { anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import { fieldsOf } from '../facts.ts';
import { appliedAt, type Call, isApplied, isSameData } from './calls.ts';
import { reference } from './citations.ts';
import { cited, firstOf, nameOf, replyOf, type Sentences } from './phrases.ts';
import type { Recording, Request } from './recording.ts';

/** A transfer, and its write to the account from which it takes the money. */
interface Debit {
  readonly request: Request;
  readonly write: Call;
}

/** The witness of an overdraft is a single read, so this pattern finds the transfers by their account. */
export function overdraft(run: Recording, anomaly: Anomaly): Sentences {
  if (anomalyTraits(anomaly).symptom !== 'overdrawn') return null;
  const { ops, detail } = anomaly;
  const { accounts } = fieldsOf(detail);
  const observer = run.requestOf({ operation: ops.at(-1) });
  if (observer === undefined || !Array.isArray(accounts)) return null;
  return firstOf(accounts.filter(Array.isArray), ([account]) => {
    const [last, rival] = debitsOf(run, String(account), observer);
    if (last === undefined) return null;
    const check = last.request.calls.find(
      (call) => call.kind === 'read' && !call.isRejected && isSameData(call, last.write),
    );
    if (check === undefined || check.confirmed > last.write.sent) return null;
    const read = `For ${nameOf(last.request)}, ${check.node} got ${replyOf(check)} from ${cited(run, check)}.`;
    // A locking read waits for the other transfer, and may return before the reply to that one's commit.
    if (rival === undefined || check.traits?.locksRows || check.answered > appliedAt(rival.write))
      return [read, `${check.node} went on with ${cited(run, last.write)}.`];
    return [
      read,
      `The concurrent ${nameOf(rival.request)}${reference(rival.write.sent, rival.write.resource)} ` +
        `made that result stale before ${cited(run, last.write)} took effect.`,
    ];
  });
}

/** Returns the debits that took effect before the observer responded, the latest first. */
function debitsOf(run: Recording, account: string, observer: Request): Debit[] {
  const isOfAccount = ({ row, resource }: Call): boolean =>
    (row?.value ?? resource).split(/\W+/).includes(account);
  return run.requests
    .filter(({ key, value }) => key === observer.key && String(fieldsOf(value).from) === account)
    .flatMap((request) => {
      const write = request.calls.find((call) => isApplied(call) && isOfAccount(call));
      return write !== undefined && appliedAt(write) < observer.responded ? [{ request, write }] : [];
    })
    .sort((a, b) => appliedAt(b.write) - appliedAt(a.write));
}
