/** A fallback node drops its hints when handoff starts, instead of when it completes. */
import type { Bug } from '../../../src/index.ts';
import { Handoff } from '../eventual/handoff.ts';
import { Replica } from '../eventual/replica.ts';
import { Streams } from '../eventual/streams.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class SkipsUnreachableOwners extends Streams {
  /** An unreachable owner gets the write only through its fallback node. */
  protected override targetsOf(partition: number): readonly number[] {
    const targets = super.targetsOf(partition);
    const hasFallbacks = targets.length > this.core.ring.ownersOf(partition).length;
    return hasFallbacks ? targets.filter((node) => this.core.isAlive(node)) : targets;
  }
}

class HintsDropped extends Handoff {
  protected override hasAll(node: number, position = 0): boolean {
    return position > 0 ? this.core.isAlive(node) : super.hasAll(node);
  }
}

const bug: Bug<Message> = {
  name: 'hints-dropped',
  summary:
    'A fallback node drops its hints as soon as the owner is reachable, before hinted handoff completes.',
  incident:
    'Riak, https://github.com/basho/riak_kv/issues/847 (2014): when hinted handoff failed, the ' +
    'fallback node shut down without retrying, and the owner never received its data.',
  caughtBy: 'siblings',
  seeds: 50,
  soak: { workload: 'siblings', set: 'quorums=sloppy,antiEntropyMs=60000', nemesis: 'partition,kill' },
  program: (env) =>
    new KvNode(env, (part) => new Replica(part, { Streams: SkipsUnreachableOwners, Handoff: HintsDropped })),
};

export default bug;
