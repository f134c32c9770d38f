/** A cache measures leases and entry ages with the wall clock. */
import { type Bug, scopedEnv } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { isStore, programOf } from '../node.ts';

const bug: Bug<Message> = {
  name: 'lease-by-wall-clock',
  summary: 'Leases use the wall clock, so they last too long when it jumps back.',
  incident: 'Redis issue #416 (2012): when ntpdate stepped the clock, timeouts expired immediately or late.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { nemesis: 'partition,clock' },
  program(env) {
    if (isStore(env)) return programOf(env);
    const same = scopedEnv(env, { files: '', wrap: (message: Message) => message });
    return programOf({ ...same, monotonic: () => env.now() });
  },
};

export default bug;
