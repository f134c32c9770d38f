/** Read-committed fetches go up to the high watermark instead of the last stable offset. */
import type { Bug } from '../../../src/index.ts';
import { type Fetch, Fetches } from '../broker/fetches.ts';
import type { Message } from '../messages.ts';
import type { Replica } from '../replication/replica.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class ShowsOpenTransactions extends Fetches {
  protected override readableEnd(replica: Replica, _fetch: Fetch): number {
    return replica.committed;
  }
}

const bug: Bug<Message> = {
  name: 'dirty-read',
  formerName: 'shows-open-transactions',
  summary: 'A read-committed consumer receives records of an open transaction, which may still abort.',
  incident:
    'Redpanda, https://github.com/redpanda-data/redpanda/issues/10097 (2023): aborted transactions were visible.',
  caughtBy: 'log',
  seeds: 50,
  program: (env) =>
    new UncheckedNode(env, { fetches: (...options) => new ShowsOpenTransactions(...options) }),
};

export default bug;
