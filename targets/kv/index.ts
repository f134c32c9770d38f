/** The `kv` target: a key-value store with tunable consistency per operation. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const kv: Target<Message> = { ...system, invariants };

export default kv;
