import { expect, it } from 'vitest';
import { diskHandlers } from './disk-handlers.ts';

it.each([
  ['pauses the node first', false, ['pause', 'cut', 'kill']],
  ['on a slow disk does not pause the node, which would let a stalled sync finish', true, ['kill', 'cut']],
])('a power failure %s', async (_, isSlow, expected) => {
  const calls = [];
  const runner = {
    commands: { holding: (work) => work() },
    pause: async () => calls.push('pause'),
    kill: async () => calls.push('kill'),
    whileExiting: (act) => act(runner.kill()),
  };
  const cutPower = (release) => {
    calls.push('cut');
    return release();
  };
  const node = { runner, disk: { isSlow, cutPower }, network: { powerOff: async () => true } };
  await diskHandlers(() => node).cutPower();
  expect(calls).toEqual(expected);
});
