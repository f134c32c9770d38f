/** Slots are counted instead of identified, so a duplicate release frees another client's slot. */
import type { Bug } from '../../../src/index.ts';
import { Holds, type ReleaseOp } from '../durable/holds.ts';
import { Ledger } from '../durable/ledger.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class Counted extends Holds {
  override release({ key, hold }: ReleaseOp): void {
    const other = this.save().find((each) => each.key === key);
    const isHeld = this.save().some((each) => each.key === key && each.hold === hold);
    super.release({ kind: 'release', key, hold: isHeld ? hold : (other?.hold ?? hold) });
  }
}

const bug: Bug<Message> = {
  name: 'released-twice',
  summary: 'A retried release frees a slot that another client holds.',
  incident:
    'AsyncHttpClient, https://github.com/AsyncHttpClient/async-http-client/pull/2280 (2026): both the ' +
    'response callback and the failure callback released the same permit, so the semaphore grew.',
  caughtBy: 'mutual-exclusion',
  seeds: 100,
  soak: { workload: 'slots' },
  program: (env) => new LimiterNode(env, { ledger: (options) => new Ledger(options, new Counted()) }),
};

export default bug;
