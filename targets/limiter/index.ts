/** The `limiter` target: a distributed rate limiter whose nodes share one global budget. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const limiter: Target<Message> = { ...system, invariants };

export default limiter;
