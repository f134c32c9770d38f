/** The command-line client. A request carries its limit, so there is nothing to configure. */
import type { ClientFactory } from '../../src/index.ts';
import { commandClient, type Done, numberArgument, textArgument } from '../shared/commands.ts';
import { LimiterClient } from './client/limiter-client.ts';
import type { Limit } from './limits.ts';
import type { Message } from './messages.ts';

export const commands: ClientFactory<Message> = (env, node) => {
  const client = new LimiterClient(env, node);
  const take = (key: unknown, limit: Limit, cost: unknown, done: Done) => {
    const claims = [{ key: textArgument('KEY', key), limit }];
    client.take({ cost: numberArgument('COST', cost), claims }, ({ outcome, retryMs }) => {
      if (outcome === 'granted') done({ type: 'ok', value: { outcome } });
      else if (outcome === 'denied') done({ type: 'ok', value: { outcome, retryMs: Math.ceil(retryMs) } });
      else done({ type: outcome === 'unknown' ? 'info' : 'fail', error: outcome });
    });
  };
  return commandClient(env, {
    clients: [client],
    commands: {
      'bucket KEY RATE_PER_S BURST [COST]': ([key, rate, size, cost = 1], done) => {
        const [ratePerS, burst] = [numberArgument('RATE_PER_S', rate), numberArgument('BURST', size)];
        take(key, { kind: 'bucket', ratePerS, burst }, cost, done);
      },
      'window KEY LIMIT WINDOW_MS [COST]': ([key, size, length, cost = 1], done) => {
        const [limit, windowMs] = [numberArgument('LIMIT', size), numberArgument('WINDOW_MS', length)];
        take(key, { kind: 'window', limit, windowMs }, cost, done);
      },
    },
  });
};
