/** The `stream` target: a stateful stream processor on top of the log. See README.md. */

import type { Target } from '../../src/index.ts';
import { invariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import system from './system.ts';

const stream: Target<Message> = {
  ...system,
  invariants,
  lateDuplicatesMs: ({ duplicateMs }) => Number(duplicateMs),
};

export * from './system.ts';
export default stream;
