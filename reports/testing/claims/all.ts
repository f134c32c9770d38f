/** Finds the claim of a headline. A headline without one is an error, so a new one needs an oracle. */
import type { Claim, Claims } from './claim.ts';
import { OBJECTS } from './objects.ts';
import { RESOURCES } from './resources.ts';
import { SERVICES } from './services.ts';
import { cycleClaim, TRANSACTIONS } from './transactions.ts';

const OF_TRANSACTIONS = [
  ...['list-append', 'rw-register', 'predicate', 'long-fork'],
  ...['causal', 'read-atomic', 'read-committed', 'sessions'],
];
const BY_CHECKER: readonly (readonly [checkers: readonly string[], Claims])[] = [
  ...OBJECTS,
  [['resources'], RESOURCES],
  [OF_TRANSACTIONS, TRANSACTIONS],
];

/** These report what the deployment observed, of which the history has no record. */
const OF_DEPLOYMENTS = ['node-exits', 'node-health', 'livelock', 'invariants'];

export function claimOf(checker: string, headline: string): Claim {
  if (OF_DEPLOYMENTS.includes(checker)) return ({ anomaly }) => anomaly.message !== '';
  const tables = [
    ...BY_CHECKER.flatMap(([checkers, claims]) => (checkers.includes(checker) ? [claims] : [])),
    SERVICES,
  ];
  const claim = tables.find((claims) => Object.hasOwn(claims, headline))?.[headline] ?? cycleClaim(headline);
  if (claim === undefined) throw new Error(`no claim for the headline "${headline}" of ${checker}`);
  return claim;
}

/** The headlines that have a claim for this checker and no other, of which one type may have several. */
export function headlinesOnlyOf(checker: string): string[] {
  return BY_CHECKER.flatMap(([checkers, claims]) => (checkers.join() === checker ? Object.keys(claims) : []));
}
