/** The life cycle of servers as real processes: run by the control process, and by agents. */
import { describe } from 'vitest';
import { exitTests, supervisorTests } from '../deployments/life-cycle.ts';
import { nightly } from '../tiers.ts';

describe.each(['local', 'netns'])('on %s', (on) => {
  exitTests(on);
  nightly(() => supervisorTests(on));
});
