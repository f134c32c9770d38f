/** A restarted replica resets its sequence number, and so reuses dots. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { ReplicaState } from '../replica/state.ts';

class ResetsSequence extends ReplicaState {
  override recover(done: () => void): void {
    super.recover(() => {
      this.seen[this.me] = 0;
      done();
    });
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
  program: (env) => new CrdtNode(env, { ReplicaState: ResetsSequence }),
};

export default bug;
