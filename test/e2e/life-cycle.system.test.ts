/** The life cycle of servers as real processes: run by the control process, and by agents. */
import { describe } from 'vitest';
import { lifeCycleTests } from '../deployments/life-cycle.ts';

describe.each(['local', 'netns'])('on %s', { timeout: 120_000 }, lifeCycleTests);
