/** Times a lease from the arrival of the reply. */
import type { Bug } from '../../../src/index.ts';
import { Gate } from '../gate/gate.ts';
import { LeasedTokens, type LeasedTokensConfig } from '../gate/leased-tokens.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

const TIMEOUT_MS = 5000;

class LeaseFromReply extends LeasedTokens {
  readonly #leaseMs: number;

  constructor(config: LeasedTokensConfig) {
    super(config);
    this.#leaseMs = config.leaseMs;
  }

  protected override validUntilMs({ nowMs }: { readonly nowMs: number }): number {
    return nowMs + this.#leaseMs;
  }

  /** Waits longer, since even a late reply now yields a full lease. */
  protected override replyTimeoutMs(): number {
    return TIMEOUT_MS;
  }
}

const bug: Bug<Message> = {
  name: 'lease-timed-from-reply',
  formerName: 'lease-from-the-answer',
  summary: 'A node times its lease from the reply, so it keeps spending tokens that were reassigned.',
  incident:
    'Golem, https://github.com/golemcloud/golem/pull/3834 (2026): a lease was timed from its arrival, so ' +
    'any network delay extended it past the expiry that the grantor assumed.',
  caughtBy: 'rate-bound',
  seeds: 200,
  soak: {
    nemesis: 'packet,pause',
    'nemesis-targets': 'delay,follower',
    'nemesis-interval': 0.7,
    rate: 100,
    set: 'hotPerS=1,leaseMs=200,decisions=nodes',
  },
  program: (env) =>
    new LimiterNode(env, {
      gate: (gateEnv, config) => new Gate(gateEnv, config, { tokens: new LeaseFromReply(config) }),
    }),
};

export default bug;
