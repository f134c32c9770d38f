/** Timers are omitted from checkpoints. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import type { StoredKey } from '../runtime/keyed-state.ts';
import { Worker } from '../runtime/worker.ts';

class TimersLost extends Worker {
  protected override stored(stored: StoredKey | null): StoredKey | null {
    return stored === null ? null : { ...stored, timers: [] };
  }
}

const bug: Bug<Message> = {
  name: 'timers-lost',
  summary: 'Timers are not restored after a failure, so open windows never close.',
  incident:
    'Flink, https://github.com/apache/flink/pull/2602 (2016): restored timers were not registered again.',
  caughtBy: 'exactly-once',
  seeds: 50,
  soak: { workload: 'effects', set: 'effects=windows', nemesis: 'kill' },
  program: (env) => new StreamNode(env, { worker: (options) => new TimersLost(options) }),
};

export default bug;
