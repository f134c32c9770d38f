/** Charges the quota first, even if another limit then rejects the request. */
import type { Bug } from '../../../src/index.ts';
import { type Answered, Gate } from '../gate/gate.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';
import type { Ask, Claim } from '../requests.ts';

class ChargesFirst extends Gate {
  protected override takeBoth(ask: Ask, lasting: readonly Claim[], done: Answered): void {
    const quick = ask.claims.filter((claim) => !lasting.includes(claim));
    this.charge(ask, lasting, (answer) => {
      if (answer.outcome === 'granted' && quick.length > 0) this.takeQuick({ ...ask, claims: quick }, done);
      else done(answer);
    });
  }
}

const bug: Bug<Message> = {
  name: 'charged-when-rejected',
  formerName: 'charged-when-refused',
  summary: "A request rejected by its user's limit still consumes its tenant's quota.",
  incident:
    'Envoy ratelimit, https://github.com/envoyproxy/ratelimit/issues/1060 (2026): requests over a narrow ' +
    'limit still incremented the counter of the broad one, so rejected traffic used up a shared quota.',
  caughtBy: 'rate-bound',
  seeds: 50,
  soak: { workload: 'quota' },
  program: (env) => new LimiterNode(env, { gate: (gateEnv, config) => new ChargesFirst(gateEnv, config) }),
};

export default bug;
