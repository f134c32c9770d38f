/** A restarted replica resets its sequence number, and so reuses dots. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { Replica } from '../replica/replica.ts';

class DotsGivenAgain extends Replica {
  protected override onRecovered(): void {
    this.seen[this.me] = 0;
    super.onRecovered();
  }
}

const bug: Bug<Message> = {
  name: 'dot-reuse',
  formerName: 'dots-given-again',
  summary: 'A restarted replica reuses dots, so its peers discard new updates as already seen.',
  incident:
    'actor-ts, https://github.com/pathosDev/actor-ts/issues/955 (2026): a replica that restarted under ' +
    'its old id counted from zero, and its increments were lost when merged with its earlier state.',
  caughtBy: 'crdt',
  seeds: 50,
  soak: { workload: 'crdt', nemesis: 'kill' },
  program: (env) => new CrdtNode(env, (own) => new DotsGivenAgain(own)),
};

export default bug;
