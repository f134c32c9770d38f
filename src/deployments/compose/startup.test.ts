import { expect, it } from 'vitest';
import { engineStartup } from './startup.ts';

function pendingAmong(states) {
  const containers = Object.entries(states).map(([id, state]) => ({
    id,
    role: {},
    state: async () => state,
    log: { catchUp: async () => {}, lastLines: 'it logged nothing' },
  }));
  return engineStartup({ containers, up: Promise.resolve(), signal: new AbortController().signal }).pending();
}

it('gives up on an unhealthy service at once, and advises the limits of its health check', async () => {
  await expect(pendingAmong({ api: { Status: 'running', Health: { Status: 'unhealthy' } } })).rejects.toThrow(
    /^service "api" is unhealthy; it logged nothing; .*`start_period` or `retries`/,
  );
});

it('names the slow service, and not one that waits for it', async () => {
  const db = { Status: 'running', Health: { Status: 'starting' } };
  const describe = await pendingAmong({ api: { Status: 'created' }, db });
  expect(await describe()).toBe('service "db" is not healthy yet; it logged nothing');
});
