import { expect, it, vi } from 'vitest';
import { type Env, settingsInForce } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SETTINGS } from '../settings.ts';
import { apiClientOf } from './client.ts';

it('accepts a response that takes a second, as on a loaded machine', () => {
  const timers: [ms: number, fire: () => void][] = [];
  const env = {
    id: 'c1',
    nodes: ['n1'],
    settings: settingsInForce(SETTINGS),
    random: { int: () => 0 },
    monotonic: () => 0,
    send() {},
    after: (ms: number, fire: () => void) => timers.push([ms, fire]) && { cancel() {} },
  };
  const client = apiClientOf(env as unknown as Env<Message>, 'n1');
  const done = vi.fn();
  client.query({ kind: 'trail' }, done);
  for (const [ms, fire] of [...timers]) if (ms <= 1000) fire();
  client.onResponse(1, { kind: 'trail', steps: [] });
  expect(done).toHaveBeenCalledExactlyOnceWith({ kind: 'trail', steps: [] });
});
