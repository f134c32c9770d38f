/** The `operator` target: a database operator and a bundled Kubernetes to run it on. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const operator: Target<Message> = { ...system, invariants };

export default operator;
