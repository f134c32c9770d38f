/** A retransmitted message between workers is processed again. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class TakenTwice extends Worker {
  protected override isNext(number: number, last: number): boolean {
    return number <= last + 1;
  }
}

const bug: Bug<Message> = {
  name: 'no-dedup',
  formerName: 'taken-twice',
  summary: 'Events whose acknowledgement was lost are retransmitted and counted twice.',
  incident:
    'Storm without Trident replays a tuple whose acknowledgement is late (Toshniwal et al., ' +
    '"Storm@twitter", 2014, section 2.3).',
  caughtBy: 'counter',
  seeds: 50,
  soak: { workload: 'counter', nemesis: 'packet,partition' },
  program: (env) => new StreamNode(env, { worker: (options) => new TakenTwice(options) }),
};

export default bug;
