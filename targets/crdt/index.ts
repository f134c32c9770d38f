/** The `crdt` target: an always-writable, convergent, geo-replicated store. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const crdt: Target<Message> = { ...system, invariants };

export default crdt;
