/** The `cache` target: a distributed cache in front of a backing store. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const cache: Target<Message> = { ...system, invariants };

export default cache;
