/** Charges the quota first, even if another limit then rejects the request. */
import type { Bug } from '../../../src/index.ts';
import { Gate, type OnDecision } from '../gate/gate.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';
import type { Claim, PermitRequest } from '../requests.ts';

class ChargesFirst extends Gate {
  protected override takeWithQuota(request: PermitRequest, quotas: readonly Claim[], done: OnDecision): void {
    const shortLived = request.claims.filter((claim) => !quotas.includes(claim));
    this.charge(request, quotas, (decision) => {
      if (decision.outcome === 'granted' && shortLived.length > 0)
        this.takeShortLived({ ...request, claims: shortLived }, done);
      else done(decision);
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
