/** Finds a claim to lead that the node's own responses contradict, because it is in fact a follower. */
import type { History } from '../history/history.ts';
import { recipientOf } from '../history/recipient.ts';
import type { NodeId } from '../node.ts';
import { NS_PER_MS } from '../time.ts';
import { moment } from '../wording.ts';
import { type Claim, claimedUntilMs } from './rivalry.ts';

/** A true leader may refuse a few updates before it is ready. */
const REFUSALS_MIN = 10;

export interface RefutedClaim {
  readonly node: NodeId;
  readonly fromMs: number;
  readonly refusalCount: number;
}

/** The first claim during which the node refused every update with the error `not-leader`. */
export function refutedClaimOf(claims: readonly Claim[], history: History): RefutedClaim | undefined {
  for (const claim of claims) {
    const errors = updatesDuring(claim, history).map((completion) => history.errorAt(completion));
    if (errors.length >= REFUSALS_MIN && errors.every((error) => error === 'not-leader'))
      return { node: claim.node, fromMs: claim.fromMs, refusalCount: errors.length };
  }
  return undefined;
}

/** The completions of the updates that the node received and answered while its claim lasted. */
function updatesDuring(claim: Claim, history: History): number[] {
  const msAt = (index: number): number => history.timeNsAt(index) / NS_PER_MS;
  const completions: number[] = [];
  for (let i = 0; i < history.length && msAt(i) <= claimedUntilMs(claim); i++) {
    if (!history.isClient(i) || !['ok', 'fail'].includes(history.typeAt(i))) continue;
    const op = history.pairOf(i);
    const isUpdate = history.accessAt(op) !== 'read';
    if (isUpdate && msAt(op) >= claim.fromMs && recipientOf(history, op) === claim.node) completions.push(i);
  }
  return completions;
}

export function refutedClaimText({ node, fromMs, refusalCount }: RefutedClaim): string {
  return (
    `${node} counted as a leader from ${moment(fromMs)}, but refused all ${refusalCount} updates with ` +
    '"not-leader"; check that the target\'s `leader` does not match a follower, which may cause a false alarm'
  );
}
