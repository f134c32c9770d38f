/**
 * Where list-append differs from Elle 0.2.8 on the corpus, and why. `docs/reference/elle-differences.md`
 * summarizes the differences.
 */

export interface Difference {
  /** Anomalies that only Elle reports; faultline reports others that imply them. */
  readonly elleOnly?: readonly string[];
  readonly oursOnly?: readonly string[];
  /** The weakest models that faultline rules out, if Elle names others. */
  readonly not?: readonly string[];
}

/**
 * For strict serializability, Elle uses only real-time order and does not check whether process order
 * suffices for a cycle. faultline does, and so rules out weaker models. Where Elle was run with those models,
 * it rules them out too.
 */
export const PROCESS_ORDER: Readonly<Record<string, Difference>> = {
  'elle--16': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'elle--17': {
    elleOnly: ['G-nonadjacent-item-realtime'],
    oursOnly: ['G-nonadjacent-item-process', 'G-single-item-realtime', 'G1c-realtime'],
    not: ['strong-read-committed', 'strong-session-snapshot-isolation'],
  },
  'elle--4': {
    elleOnly: ['G1c-realtime'],
    oursOnly: ['G1c-process'],
    not: ['strong-session-read-committed'],
  },
  'elle--8': {
    elleOnly: ['G-single-item-realtime', 'G1c-realtime'],
    oursOnly: ['G-single-item-process', 'G1c-process'],
    not: ['strong-session-read-committed'],
  },
  'fuzz-lossy-108': {
    oursOnly: ['G0-process'],
    not: ['consistent-view', 'read-atomic', 'repeatable-read', 'strong-session-read-uncommitted'],
  },
  'fuzz-lossy-115': {
    oursOnly: ['G0-realtime', 'G1c-process'],
    not: [
      'consistent-view',
      'read-atomic',
      'repeatable-read',
      'strong-read-uncommitted',
      'strong-session-read-committed',
    ],
  },
  'fuzz-lossy-19': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['strong-read-uncommitted', 'strong-session-snapshot-isolation'],
  },
  'fuzz-lossy-52': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G0-process'],
    not: ['consistent-view', 'read-atomic', 'repeatable-read', 'strong-session-read-uncommitted'],
  },
  'fuzz-lossy-53': {
    oursOnly: ['G-single-item-process'],
    not: ['repeatable-read', 'strong-session-snapshot-isolation'],
  },
  'fuzz-lossy-61': { oursOnly: ['G0-process'], not: ['read-committed', 'strong-session-read-uncommitted'] },
  'fuzz-lossy-97': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process', 'G0-process'],
    not: ['strong-session-read-uncommitted'],
  },
  'fuzz-prefix-10': {
    elleOnly: ['G-single-item-realtime', 'G0-realtime'],
    oursOnly: ['G-single-item-process', 'G0-process'],
    not: ['repeatable-read', 'strong-session-read-uncommitted'],
  },
  'fuzz-prefix-28': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G0-process'],
    not: ['consistent-view', 'repeatable-read', 'strong-session-read-uncommitted'],
  },
  'fuzz-prefix-38': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G0-process'],
    not: ['read-committed', 'strong-session-read-uncommitted'],
  },
  'fuzz-prefix-68': { oursOnly: ['G0-process'], not: ['read-committed', 'strong-session-read-uncommitted'] },
  'fuzz-prefix-69': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G-single-item-process', 'G0-process'],
    not: ['strong-session-read-uncommitted'],
  },
  'fuzz-prefix-82': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['repeatable-read', 'strong-session-snapshot-isolation'],
  },
  'fuzz-prefix-83': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G-single-item-process', 'G0-process'],
    not: ['read-committed', 'strong-session-read-uncommitted'],
  },
  'fuzz-prefix-89': { oursOnly: ['G0-process'], not: ['read-committed', 'strong-session-read-uncommitted'] },
  'fuzz-prefix-95': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G0-process'],
    not: ['read-committed', 'strong-session-read-uncommitted'],
  },
  'fuzz-si-57': {
    elleOnly: ['G2-item-realtime'],
    oursOnly: ['G2-item-process'],
    not: ['strong-session-serializable'],
  },
  'fuzz-stale-ro-47': {
    oursOnly: ['G-single-item-process', 'G2-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'fuzz-stale-si-14': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'fuzz-stale-si-21': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'fuzz-stale-si-76': {
    oursOnly: ['G-single-item-process'],
    not: ['repeatable-read', 'strong-session-snapshot-isolation'],
  },
  'fuzz-stale-si-80': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['repeatable-read', 'strong-session-snapshot-isolation'],
  },
  'hand-g-single-item-process': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'hand-g0-process-2': {
    elleOnly: ['G0-realtime'],
    oursOnly: ['G0-process'],
    not: ['strong-session-read-uncommitted'],
  },
  'hand-g1c-process': {
    elleOnly: ['G1c-realtime'],
    oursOnly: ['G1c-process'],
    not: ['strong-session-read-committed'],
  },
  'medium-stale-ro-400': {
    oursOnly: ['G-nonadjacent-item-process', 'G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
  },
  'medium-stale-si-400': {
    oursOnly: ['G-single-item-process', 'G2-item-process'],
    not: ['repeatable-read', 'strong-session-snapshot-isolation'],
  },
};

/** A component has several cycles: faultline reports different ones, or ones that imply Elle's. */
export const OTHER_CYCLES: Readonly<Record<string, Difference>> = {
  // The G1c between the same two transactions is stronger.
  'elle--22': { elleOnly: ['G-single-item'] },
  'elle--24': { elleOnly: ['G2-item-realtime'], oursOnly: ['G-single-item'] },
  'elle--3': { oursOnly: ['G-single-item-process'] },
  'elle--7': { oursOnly: ['G-single-item-process'] },
  'elle-': { oursOnly: ['G-single-item-process'] },
  'fuzz-brat-20': { oursOnly: ['G-single-item'] },
  'fuzz-brat-53': { oursOnly: ['G-single-item'] },
  'fuzz-half-71': { elleOnly: ['G2-item-realtime'], oursOnly: ['G2-item-process'] },
  'fuzz-lossy-109': { elleOnly: ['G-nonadjacent-item'], oursOnly: ['G-single-item'] },
  'fuzz-lossy-118': { oursOnly: ['G-single-item'] },
  'fuzz-lossy-67': { oursOnly: ['G2-item-process'] },
  'fuzz-lossy-7': { oursOnly: ['G-single-item'] },
  'fuzz-lossy-80': { elleOnly: ['G-single-item-realtime'], oursOnly: ['G-single-item'] },
  'fuzz-lossy-87': { elleOnly: ['G-single-item-realtime'], oursOnly: ['G-single-item'] },
  'fuzz-prefix-1': {
    elleOnly: ['G1c-realtime'],
    oursOnly: ['G-single-item-process', 'G0-realtime', 'G1c-process'],
  },
  'fuzz-prefix-101': { oursOnly: ['G-single-item-realtime'] },
  'fuzz-prefix-62': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process', 'G0-realtime'],
  },
  'fuzz-prefix-65': { elleOnly: ['G-single-item-realtime'], oursOnly: ['G-single-item-process'] },
  'fuzz-prefix-72': {
    elleOnly: ['G-single-item-realtime'],
    oursOnly: ['G-single-item-process', 'G1c-process'],
  },
  'fuzz-prefix-92': { elleOnly: ['G1c-realtime'], oursOnly: ['G0-realtime'] },
  'medium-brat-400': { elleOnly: ['G-nonadjacent-item-realtime', 'G-single-item-realtime'] },
  'medium-lossy-400': { elleOnly: ['G0-realtime'] },
  'medium-prefix-400': {
    elleOnly: ['G-nonadjacent-item', 'G0-realtime', 'G2-item-realtime'],
    oursOnly: ['G0-process'],
  },
  'medium-si-400': {
    elleOnly: ['G-nonadjacent-item-realtime', 'G2-item-realtime'],
    oursOnly: ['G-single-item', 'G2-item-process'],
  },
};

/** Elle treats a read after the transaction's own append as an external read. */
export const READ_AFTER_OWN_APPEND: Readonly<Record<string, Difference>> = {
  'fuzz-brat-21': { elleOnly: ['lost-update'] },
  'fuzz-half-70': { elleOnly: ['lost-update'] },
};

/**
 * No transaction read or overwrote another's write, so nothing was tested. Elle agrees unless real-time order
 * is included, in which case its graph has edges and it reports valid.
 */
export const NOTHING_TESTED: readonly string[] = [
  'fuzz-lossy-0',
  'fuzz-stale-ro-94',
  'hand-nil-key-only-reads',
];

/** Elle throws on elements that were never appended, and on those appended twice. */
export const THROWS: Readonly<Record<string, readonly string[]>> = {
  'elle-g1a-cases-test-valid-and-invalid-reads': ['G1a', 'dirty-update', 'garbage-read'],
  'elle-g1b-cases-test-valid-and-invalid-reads': ['G-single-item', 'G1b', 'garbage-read'],
  'elle-internal-cases-test-append-read': [],
  'elle-internal-cases-test-future-read-external': ['future-read', 'garbage-read'],
  'elle-internal-cases-test-good': ['garbage-read'],
  'elle-internal-cases-test-read-append-read': [],
  'elle-internal-cases-test-read-nil-then-something': ['garbage-read', 'internal'],
  'hand-garbage-read': ['garbage-read'],
};
