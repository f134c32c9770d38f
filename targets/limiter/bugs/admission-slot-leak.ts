/** A query that never gets a response keeps its admission slot. */
import type { Bug } from '../../../src/index.ts';
import { Admission } from '../backpressure/admission.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class NeverLost extends Admission {
  protected override isLost(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'admission-slot-leak',
  formerName: 'places-get-lost',
  summary: 'Queries that get no response keep their admission slots, until nothing is admitted.',
  incident:
    'Netflix concurrency-limits, https://github.com/Netflix/concurrency-limits/pull/179 (2022): tokens ' +
    'occasionally leaked, and after a few days the limiter rejected every operation.',
  caughtBy: 'goodput',
  seeds: 50,
  soak: { workload: 'goodput', nemesis: 'kill,partition' },
  program: (env) => new LimiterNode(env, { admission: () => new NeverLost() }),
};

export default bug;
