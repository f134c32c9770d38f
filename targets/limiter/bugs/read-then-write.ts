/** Requests decided together all read the balance from before any of them was charged. */
import type { Bug } from '../../../src/index.ts';
import type { Budget } from '../budget/budget.ts';
import { Coordinator } from '../budget/coordinator.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class ReadThenWrite extends Coordinator {
  #readMs = 0;
  readonly #read = new Map<Budget, number>();

  protected override availableIn(budget: Budget, nowMs: number): number {
    if (nowMs !== this.#readMs) this.#read.clear();
    this.#readMs = nowMs;
    const available = this.#read.get(budget) ?? super.availableIn(budget, nowMs);
    this.#read.set(budget, available);
    return available;
  }
}

const bug: Bug<Message> = {
  name: 'read-then-write',
  summary: 'Concurrent requests all read the same count before any of them updates it.',
  incident:
    "Let's Encrypt, https://github.com/letsencrypt/boulder/issues/7780 (2024): concurrent requests read " +
    'the same arrival time from Redis and wrote back the same new one, so fast clients exceeded the ' +
    'limit.',
  caughtBy: 'rate-bound',
  seeds: 100,
  soak: { rate: 2000, concurrency: 50 },
  program: (env) =>
    new LimiterNode(env, { coordinator: (config, nowMs) => new ReadThenWrite(config, nowMs) }),
};

export default bug;
