/** An open circuit breaker waits for the outcome of its probe before it sends another. */
import type { Bug } from '../../../src/index.ts';
import { CircuitBreaker } from '../../shared/circuit-breaker.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class AwaitsProbe extends CircuitBreaker {
  override tick(nowMs: number): void {
    if (!this.isOpen || this.permits > 0) super.tick(nowMs);
  }
}

const bug: Bug<Message> = {
  name: 'breaker-probe-lost',
  summary: 'A circuit breaker whose probe gets no response stays open after the database has returned.',
  incident:
    'nora, https://github.com/getnora-io/nora/issues/585 (2026): a probe whose outcome was never recorded ' +
    'left the breaker rejecting every request until a restart.',
  caughtBy: 'goodput',
  seeds: 50,
  soak: { workload: 'goodput', nemesis: 'kill,partition' },
  program: (env) => new LimiterNode(env, { databaseBreaker: (options) => new AwaitsProbe(options) }),
};

export default bug;
