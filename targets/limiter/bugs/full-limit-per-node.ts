/** A partitioned node admits the whole limit instead of its share. */
import type { Bug } from '../../../src/index.ts';
import { LocalFallback } from '../gate/fallback.ts';
import { Gate } from '../gate/gate.ts';
import type { Limit } from '../limits.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class FullLimitFallback extends LocalFallback {
  protected override shareOf(limit: Limit): Limit {
    return limit;
  }
}

const bug: Bug<Message> = {
  name: 'full-limit-per-node',
  formerName: 'whole-limit-each',
  summary: 'Each partitioned node admits the whole limit instead of its share.',
  incident:
    'httprate-redis, https://github.com/go-chi/httprate-redis/pull/15 (2024): while Redis is unavailable ' +
    'each server counts locally, so N servers admit N times the rate.',
  caughtBy: 'rate-bound',
  seeds: 50,
  soak: { workload: 'permits-apart', nemesis: 'partition' },
  program: (env) =>
    new LimiterNode(env, {
      gate: (gateEnv, config) =>
        new Gate(gateEnv, config, { fallback: new FullLimitFallback(config, gateEnv.monotonic()) }),
    }),
};

export default bug;
