/** Slots have no lease: only an explicit release frees one. */
import type { Bug } from '../../../src/index.ts';
import { Holds } from '../durable/holds.ts';
import { Ledger } from '../durable/ledger.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class WithoutLease extends Holds {
  protected override expire(): void {}
}

const bug: Bug<Message> = {
  name: 'slots-without-lease',
  formerName: 'slots-never-back',
  summary: 'A crashed client keeps its slot forever, until none is left.',
  incident:
    "Kestra, https://github.com/kestra-io/kestra/pull/17759 (2026): a flow's concurrency limit counted " +
    'executions that had stopped, so all later ones were cancelled.',
  caughtBy: 'availability',
  seeds: 50,
  soak: { workload: 'slots' },
  program: (env) => new LimiterNode(env, { ledger: (options) => new Ledger(options, new WithoutLease()) }),
};

export default bug;
