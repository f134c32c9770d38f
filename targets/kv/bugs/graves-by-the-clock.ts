/** Deleted keys are forgotten after a while, whoever may still have what they were. */
import type { Bug } from '../../../src/index.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

const GRACE_MS = 500;

class GravesByTheClock extends Replica {
  readonly #since = new Map<string, number>();

  protected override onBeat(): void {
    super.onBeat();
    const nowMs = this.env.monotonic();
    const deleted = [...this.store.graves.keys()];
    for (const key of deleted) if (!this.#since.has(key)) this.#since.set(key, nowMs);
    const old = deleted.filter((key) => nowMs - this.#since.get(key)! > GRACE_MS);
    for (const key of old) this.#since.delete(key);
    if (old.length > 0) this.forget(old);
  }
}

const bug: Bug<Message> = {
  name: 'graves-by-the-clock',
  summary: 'Deleted keys are forgotten after a time, and come back from a replica that had not heard of it.',
  incident:
    'ScyllaDB, https://github.com/scylladb/scylladb/issues/3560 (2018), as Cassandra: tombstones go after ' +
    'gc_grace_seconds, and deleted data is resurrected where no repair was through by then.',
  caughtBy: 'siblings',
  seeds: 100,
  soak: { workload: 'siblings', nemesis: 'partition' },
  program: (env) => new KvNode(env, (part) => new GravesByTheClock(part)),
};

export default bug;
