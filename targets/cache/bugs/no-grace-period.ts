/** A restarted store skips its grace period, although it no longer knows who holds cached entries. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

const bug: Bug<Message> = {
  name: 'no-grace-period',
  formerName: 'no-grace',
  summary:
    'A restarted store accepts writes without waiting for the leases that it granted before to expire.',
  incident:
    'NFSv4 needs a grace period after a restart for the same reason, and AIX disables it by default: ' +
    'https://www.ibm.com/docs/en/aix/7.3.0?topic=system-nfs-server-grace-period',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { nemesis: 'kill' },
  program: (env) => programOf(env, { gracePeriodMs: () => 0 }),
};

export default bug;
