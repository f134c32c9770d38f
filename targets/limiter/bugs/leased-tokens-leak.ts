/** Permits leased to a crashed node are never reclaimed. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../budget/coordinator.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class NeverReclaims extends Coordinator {
  protected override onLeaseExpired(): void {}
}

const bug: Bug<Message> = {
  name: 'leased-tokens-leak',
  formerName: 'lost-with-the-gate',
  summary: 'Tokens leased to a crashed node are never reclaimed, so the limit shrinks with each crash.',
  incident:
    'aspnetcore-redis-rate-limiting, https://github.com/cristipufu/aspnetcore-redis-rate-limiting/pull/2 ' +
    '(2022): tokens held by crashed clients were never returned, until no permits were left.',
  caughtBy: 'rate-bound',
  seeds: 100,
  soak: { nemesis: 'kill' },
  program: (env) =>
    new LimiterNode(env, { coordinator: (config, nowMs) => new NeverReclaims(config, nowMs) }),
};

export default bug;
