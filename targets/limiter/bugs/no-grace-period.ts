/** A new coordinator starts with all budgets full. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../budget/coordinator.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

const bug: Bug<Message> = {
  name: 'no-grace-period',
  formerName: 'new-coordinator-lends-at-once',
  summary: 'A new coordinator leases tokens before the leases of its predecessor have expired.',
  incident:
    'Doorman, https://github.com/youtube/doorman/blob/master/doc/design.md: a new master spends one ' +
    'lease period learning what clients hold, and the design warns against shortening ' +
    'learning_mode_duration.',
  caughtBy: 'rate-bound',
  seeds: 100,
  program: (env) =>
    new LimiterNode(env, {
      coordinator: (config) => new Coordinator(config, Number.NEGATIVE_INFINITY),
    }),
};

export default bug;
