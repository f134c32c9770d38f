/** The anomalies of resources, with their explanations and traits. */
import { type AnomalyTraits, TRAITS } from '../../src/index.ts';

export const ANOMALIES = {
  'lost-create': 'A record that was acknowledged or read is gone, although nothing deleted it.',
  'duplicate-create': 'One create, or its retry with the same idempotency key, made two records.',
  'lost-update': 'A field has an older value again, and the value of a later update is not seen afterwards.',
  'stale-read': 'A read misses a write that had completed, and nothing proves that the write is lost.',
  'deleted-record-returns': 'A record is read after its delete was acknowledged.',
  'reused-id': 'The records of two creates have the same id.',
  'rejected-write-applied': 'A record has a value from a write that was reported as failed.',
  'list-disagrees': 'A list omits or repeats a record, or shows an outdated or deleted one.',
  'duplicate-unique-value': 'Two records have the same value in a unique field at the same time.',
  'two-if-match-winners': 'Two conditional updates that required the same version both succeeded.',
  'inconsistent-record': 'No order of the operations on a record explains their results, for another reason.',
} as const;

export type AnomalyType = keyof typeof ANOMALIES;

export const ANOMALY_TRAITS: Readonly<Record<AnomalyType, AnomalyTraits>> = {
  'lost-create': TRAITS.lost,
  'duplicate-create': TRAITS.duplicated,
  'lost-update': TRAITS.lost,
  'stale-read': TRAITS.stale,
  'deleted-record-returns': TRAITS.inconsistent,
  'reused-id': TRAITS.inconsistent,
  'rejected-write-applied': TRAITS.unexpected,
  'list-disagrees': TRAITS.inconsistent,
  'duplicate-unique-value': TRAITS.inconsistent,
  'two-if-match-winners': TRAITS.inconsistent,
  'inconsistent-record': TRAITS.inconsistent,
};

/** What a final observation can look like if it still lags. */
export const LAG_ANOMALIES: readonly AnomalyType[] = [
  'lost-create',
  'lost-update',
  'stale-read',
  'deleted-record-returns',
  'list-disagrees',
  'inconsistent-record',
];
