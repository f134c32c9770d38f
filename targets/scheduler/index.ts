/** The `scheduler` target: a distributed, multi-tenant job scheduler. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const scheduler: Target<Message> = { ...system, invariants };

export * from './system.ts';
export default scheduler;
