/** Tombstones are purged after a grace period, even if a replica still has the old value. */
import type { Bug } from '../../../src/index.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

const GRACE_MS = 500;

class TimedTombstoneGc extends Replica {
  readonly #since = new Map<string, number>();

  protected override onTick(): void {
    super.onTick();
    const nowMs = this.core.env.monotonic();
    const deleted = [...this.core.store.tombstones.keys()];
    for (const key of deleted) if (!this.#since.has(key)) this.#since.set(key, nowMs);
    const old = deleted.filter((key) => nowMs - this.#since.get(key)! > GRACE_MS);
    for (const key of old) this.#since.delete(key);
    if (old.length > 0) this.tombstoneGc.purge(old);
  }
}

const bug: Bug<Message> = {
  name: 'tombstone-gc-by-timeout',
  formerName: 'graves-by-the-clock',
  summary:
    'Tombstones are purged after a grace period, so a replica that missed the delete resurrects the key.',
  incident:
    'ScyllaDB, https://github.com/scylladb/scylladb/issues/3560 (2018), like Cassandra: tombstones expire after ' +
    'gc_grace_seconds, and deleted data is resurrected if no repair has completed by then.',
  caughtBy: 'siblings',
  seeds: 300,
  soak: { workload: 'siblings', nemesis: 'partition' },
  program: (env) => new KvNode(env, (part) => new TimedTombstoneGc(part)),
};

export default bug;
