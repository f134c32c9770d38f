/**
 * Recognizes an outage that is one of certain keys. Final reads are repeated until they succeed, so a run may
 * end with nothing but the failing reads of keys 1 and 2, after the same node has served keys 0 and 3.
 */
import { type Anomaly, type ClientRequest, type Liveness, type Outage, seconds } from '../../src/index.ts';
import { inWords } from './mismatch.ts';
import { counted, listed } from './wording.ts';

const KEYS_NAMED_MAX = 3;

interface UnreadableKey {
  readonly key: unknown;
  /** The latest acknowledged write before the failures. */
  readonly write: ClientRequest;
  /** The reads of the key in the period since its last successful one. */
  readonly failures: readonly ClientRequest[];
  /** A successful read of another key, by a node that had been asked for this one. */
  readonly other: ClientRequest;
}

/** Restates the outage if all of its failures are reads of such keys. Stored failures rely on its type. */
export function asUnreadable(anomaly: Anomaly, outage: Outage, liveness: Liveness): Anomaly {
  const { history } = liveness;
  const failed = outage.failed.filter(({ response }) => response !== 'abandoned');
  const isKeyedRead = ({ index }: ClientRequest): boolean =>
    history.accessAt(index) === 'read' && history.keyAt(index) !== undefined;
  if (outage.recoveredNs < Infinity || failed.length === 0 || !failed.every(isKeyedRead)) return anomaly;
  const keys: UnreadableKey[] = [];
  for (const key of new Set(failed.map(({ index }) => history.keyAt(index)))) {
    const found = unreadableKey(key, outage, liveness);
    if (found === undefined) return anomaly;
    keys.push(found);
  }
  keys.sort((a, b) => Number(a.key) - Number(b.key) || 0);
  const named = keys.slice(0, KEYS_NAMED_MAX);
  const more = keys.length > named.length ? [counted(keys.length - named.length, 'other')] : [];
  const names = `${keys.length === 1 ? 'key' : 'keys'} ${listed([...named.map(({ key }) => `${key}`), ...more])}`;
  const since = seconds(Math.max(...keys.map(({ failures }) => failures[0]!.invokedNs)));
  const error = liveness.commonestError(failed);
  return {
    ...anomaly,
    headline: 'Acknowledged data cannot be read',
    message:
      `every read of ${names} failed from ${since} on, with no fault active, ` +
      `although ${keys.length === 1 ? 'its' : 'their'} writes had been acknowledged and other keys were readable`,
    mismatch: inWords(
      `the reads of ${names} from ${since} on`,
      'the acknowledged data',
      `only errors; the most frequent: ${error}`,
    ),
    steps: named.map(
      ({ key, write, failures, other }) =>
        `Key ${key}: its ${write.f} was acknowledged at ${seconds(write.completedNs)}. ` +
        `From ${seconds(failures[0]!.invokedNs)} on, ${counted(failures.length, 'read')} failed and none succeeded, ` +
        `but a read of key ${history.keyAt(other.index)} succeeded at ${seconds(other.completedNs)}.`,
    ),
    detail: { ...(anomaly.detail as object), unreadableKeys: keys.map(({ key }) => key), error },
  };
}

function unreadableKey(key: unknown, { period }: Outage, liveness: Liveness): UnreadableKey | undefined {
  const { history } = liveness;
  const isOwn = ({ index }: ClientRequest): boolean => history.keyAt(index) === key;
  const reads = period.requests.filter(({ index }) => history.accessAt(index) === 'read');
  const own = reads.filter(isOwn);
  const failures = own.slice(own.findLastIndex(({ outcome }) => outcome === 'ok') + 1);
  const [first] = failures;
  if (first === undefined) return undefined;
  const write = liveness.requests.findLast(
    (each) =>
      each.outcome === 'ok' &&
      each.completedNs <= first.invokedNs &&
      isOwn(each) &&
      history.accessAt(each.index) === 'write',
  );
  // A node that is down fails for every key, whatever the other nodes do.
  const firstFailures = new Map(failures.toReversed().map((each) => [history.nodeOf(each.index), each]));
  const other = reads.findLast(
    (each) =>
      each.outcome === 'ok' &&
      !isOwn(each) &&
      each.completedNs > (firstFailures.get(history.nodeOf(each.index))?.invokedNs ?? Infinity),
  );
  return write && other && { key, write, failures, other };
}
