/** A log event records its cause, identically in every environment. */
import { expect, test } from 'vitest';
import type { LogEvent } from '../../../src/env/env.ts';
import { bytes, program, repeating, type Stage } from './world.ts';

export function logTests({ start }: Stage): void {
  test('name the message, timer or disk operation that caused them, unless they have an explicit cause', async () => {
    const logged = new Map<string, LogEvent>();
    const world = await start({
      n2: repeating('n1', { kind: 'wrapped', message: { kind: 'vote', term: 3 } }),
    });
    world.onLog = (event) => logged.set(event.name, event);
    await world.spawn('n1', (env) =>
      program({
        onStart() {
          env.log({ name: 'began' });
          env.after(7.2, () => env.log({ name: 'waited', times: 1 }));
          env.after(8, () => env.log({ name: 'knew', cause: 'its own' }));
          env.disk.append('file', bytes(1), () => env.log({ name: 'wrote' }));
        },
        onMessage: () => env.log({ name: 'heard' }),
      }),
    );
    await world.runUntil(() => logged.size === 5);
    expect(Object.fromEntries(logged)).toEqual({
      began: { name: 'began' },
      waited: { name: 'waited', times: 1, cause: 'timer of 7 ms' },
      knew: { name: 'knew', cause: 'its own' },
      wrote: { name: 'wrote', cause: 'disk' },
      heard: { name: 'heard', cause: 'vote from n2' },
    });
  });
}
