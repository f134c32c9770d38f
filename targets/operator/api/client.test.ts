import { expect, it, vi } from 'vitest';
import { type Env, settingsInForce } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SETTINGS } from '../settings.ts';
import { apiClientOf } from './client.ts';

function setUp() {
  const timers = new Map<() => void, number>();
  const env = {
    id: 'c1',
    nodes: ['n1'],
    settings: settingsInForce(SETTINGS),
    random: { int: () => 0 },
    monotonic: () => 0,
    send() {},
    after: (ms: number, fire: () => void) => timers.set(fire, ms) && { cancel: () => timers.delete(fire) },
  };
  return { client: apiClientOf(env as unknown as Env<Message>, 'n1'), timers };
}

it('accepts a response that takes a second, as on a loaded machine', () => {
  const { client, timers } = setUp();
  const done = vi.fn();
  client.query({ kind: 'trail' }, done);
  for (const [fire, ms] of [...timers]) if (ms <= 1000) fire();
  client.onResponse(1, { kind: 'trail', steps: [] });
  expect(done).toHaveBeenCalledExactlyOnceWith({ kind: 'trail', steps: [] });
});

it('does not retry a call if it is closed during the backoff', () => {
  const { client, timers } = setUp();
  client.query({ kind: 'trail' }, () => {});
  client.onResponse(1, { kind: 'rejection', reason: 'ServiceUnavailable', leader: '' });
  expect(timers.size).toBe(1);
  client.close();
  expect(timers.size).toBe(0);
});
