/** The `lab` target: faultline itself as the system under test. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const lab: Target<Message> = { ...system, invariants };

export default lab;
