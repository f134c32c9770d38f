/** A watch on a future revision starts at the next revision instead. */
import { type Bug, Reader } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { changesFrom } from '../store/requests.ts';
import { StoreServer } from '../store-server.ts';

class WatchOfTheFuture extends StoreServer {
  protected override watch(query: Uint8Array, response: (body: Uint8Array | null) => void): void {
    const from = new Reader(query, 1).varint();
    const { end } = this.store.feed;
    super.watch(from > end ? changesFrom(query, end) : query, response);
  }
}

const bug: Bug<Message> = {
  name: 'watch-future-revision',
  formerName: 'watch-of-the-future',
  summary: 'A watch that starts at a future revision also receives earlier events.',
  incident:
    'etcd-io/etcd#20221 (2025): watches on future revisions received older events, because their start was reset to the current revision.',
  caughtBy: 'watch',
  seeds: 50,
  soak: { workload: 'watch' },
  program: (env) => new WatchOfTheFuture(env),
};

export default bug;
