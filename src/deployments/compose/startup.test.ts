import { expect, it } from 'vitest';
import { untilReady } from './startup.ts';

it('gives up on an unhealthy service at once, and advises the limits of its health check', async () => {
  const node = {
    id: 'api',
    replica: { service: 'api' },
    state: async () => ({ Status: 'running', Health: { Status: 'unhealthy' } }),
    log: { catchUp: async () => {}, lastLines: 'it logged nothing' },
  };
  const { signal } = new AbortController();
  const startup = { nodes: [node], jobs: [], up: Promise.resolve(), timeoutS: 300, signal };
  await expect(untilReady({ ...startup, isSetUp: () => true })).rejects.toThrow(
    /^service "api" is unhealthy; it logged nothing; .*`start_period` or `retries`/,
  );
});

it('a timeout names the option that is in force', async () => {
  const { signal } = new AbortController();
  const startup = { nodes: [], jobs: [], up: Promise.resolve(), isSetUp: () => false, signal };
  await expect(untilReady({ ...startup, timeoutS: -1, timeoutName: '--start-timeout' })).rejects.toThrow(
    's (--start-timeout): no service has reported',
  );
});
