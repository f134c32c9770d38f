/** A read returns as soon as R replicas have responded, without read repair. */
import type { Bug } from '../../../src/index.ts';
import { Reads } from '../eventual/reads.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class NoReadRepair extends Reads {
  protected override isRepaired(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'no-read-repair',
  summary: 'A quorum read skips read repair, so the next read can miss a value that it returned.',
  incident: 'CASSANDRA-14635 (4.0): with the table option read_repair=NONE quorum reads are not monotonic.',
  caughtBy: 'set-full',
  seeds: 100,
  soak: { workload: 'set', nemesis: 'packet' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { Reads: NoReadRepair })),
};

export default bug;
