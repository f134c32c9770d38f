/**
 * Transactional anomalies and their implications. The suffix `-item` marks an anomaly of single keys rather
 * than predicates. The relations are those of Elle (`elle.consistency-model`), from Adya's "Weak Consistency"
 * (MIT 1999), Bailis et al., "Highly Available Transactions" (VLDB 2013), and Cerone, Bernardi and Gotsman,
 * "A Framework for Transactional Consistency Models with Atomic Visibility" (CONCUR 2015).
 */

const IMPLIES: Readonly<Record<string, readonly string[]>> = {
  G0: ['G1c', 'G0-process'],
  'G0-process': ['G1c-process', 'G0-realtime'],
  'G0-realtime': ['G1c-realtime'],
  G1a: ['G1'],
  G1b: ['G1'],
  G1c: ['G1', 'G1c-process'],
  'G1c-process': ['G1c-realtime', 'G1-process'],
  'G1c-realtime': ['G1-realtime'],
  G1: ['G1-process'],
  'G1-process': ['G1-realtime'],
  'G-single-item': ['G-single', 'G-single-item-process', 'G-nonadjacent-item'],
  'G-single-item-process': ['G-single-process', 'G-single-item-realtime', 'G-nonadjacent-item-process'],
  'G-single-item-realtime': ['G-single-realtime', 'G-nonadjacent-item-realtime'],
  'G-single': ['G-nonadjacent', 'G-SIb', 'G-single-process'],
  'G-single-process': ['G-nonadjacent-process', 'G-single-realtime'],
  'G-single-realtime': ['G-nonadjacent-realtime'],
  'G-nonadjacent-item': ['G-nonadjacent', 'G2-item', 'G-nonadjacent-item-process'],
  'G-nonadjacent-item-process': ['G-nonadjacent-process', 'G2-item-process', 'G-nonadjacent-item-realtime'],
  'G-nonadjacent-item-realtime': ['G2-item-realtime', 'G-nonadjacent-realtime'],
  'G-nonadjacent': ['G2', 'G-nonadjacent-process'],
  'G-nonadjacent-process': ['G2-process', 'G-nonadjacent-realtime'],
  'G-nonadjacent-realtime': ['G2-realtime'],
  'G2-item': ['G2', 'G2-item-process'],
  'G2-item-process': ['G2-process', 'G2-item-realtime'],
  'G2-item-realtime': ['G2-realtime'],
  G2: ['G2-process'],
  'G2-process': ['G2-realtime'],
  'incompatible-order': ['G1a'],
  'dirty-update': ['G1a'],
  'future-read': ['G1c'],
  'lost-update': ['write-skew', 'G2-item'],
  'write-skew': ['G2'],
  // The writer that changed the value follows the first read and precedes the second.
  phantom: ['G-single'],
};

/** These anomalies and all that they imply. */
export function impliedBy(anomalies: Iterable<string>): Set<string> {
  const all = new Set(anomalies);
  for (const each of all) for (const implied of IMPLIES[each] ?? []) all.add(implied);
  return all;
}

/** These anomalies and all that imply one of them. */
export function implying(anomalies: Iterable<string>): Set<string> {
  const all = new Set(anomalies);
  for (const each of all) {
    for (const [other, implied] of Object.entries(IMPLIES)) if (implied.includes(each)) all.add(other);
  }
  return all;
}

/** A description of each kind of cycle, for the anomaly lists of the cycle checkers. */
export const CYCLE_DOCS: Readonly<Record<string, string>> = {
  G0: 'Write cycle: a cycle of write-write dependencies.',
  G1c: 'Circular information flow: transactions read or overwrote what each other had written.',
  'G-single-item': 'A cycle with one anti-dependency: read skew, or a read of an overwritten state.',
  'G-nonadjacent-item': 'A cycle with several anti-dependencies, no two of them adjacent.',
  'G2-item': 'A cycle with adjacent anti-dependencies, such as write skew.',
  'G0-process': 'A write cycle that involves process order.',
  'G1c-process': 'Circular information flow that involves process order.',
  'G-single-item-process': 'A cycle with one anti-dependency that involves process order.',
  'G-nonadjacent-item-process': 'A G-nonadjacent-item cycle that involves process order.',
  'G2-item-process': 'A G2-item cycle that involves process order.',
  'G0-realtime':
    'A write cycle that involves real-time order: the later transaction was overwritten by the earlier.',
  'G1c-realtime': 'Circular information flow that involves real-time order, such as a read of a later write.',
  'G-single-item-realtime': 'A stale read: a cycle with one anti-dependency that involves real-time order.',
  'G-nonadjacent-item-realtime': 'A G-nonadjacent-item cycle that involves real-time order.',
  'G2-item-realtime': 'A G2-item cycle that involves real-time order.',
};
