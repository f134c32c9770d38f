/** A cache measures leases and entry ages with the wall clock. */
import { type Bug, scopedEnv } from '../../../src/index.ts';
import { Cache } from '../caching/cache.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

const bug: Bug<Message> = {
  name: 'lease-by-wall-clock',
  summary: 'Leases use the wall clock, so they last too long when it jumps back.',
  incident: 'Redis issue #416 (2012): when ntpdate stepped the clock, timeouts expired immediately or late.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { nemesis: 'partition,clock' },
  program: (env) =>
    programOf(env, {
      cache: (e) => {
        const same = scopedEnv(e, { files: '', wrap: (message: Message) => message });
        return new Cache({ ...same, monotonic: () => e.now() });
      },
    }),
};

export default bug;
