/** Settings and clients of the kind that the services of mistakes.nightly.test.ts have. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';

it('a setting with a boolean default stays boolean, and its run replays', async () => {
  const user = new InProcessUser({
    'server.mjs': tutorial.inMemory(),
    'mine.ts': tutorial
      .target()
      .replace('ports:', "settings: { bug: { doc: 'a bug', default: true } }, ports:"),
  });
  await user.run('test ./mine.ts --on sim --set bug=false -t 1 --seed 1 --no-report');
  expect(JSON.parse(user.read('runs/latest/scenario.json')).settings.bug.value).toBe(false);
  const { exitCode, stderr } = await user.run('replay latest');
  expect(exitCode, stderr).toBe(0);
});

it('a hand-written read of all effects may take longer than --op-timeout', async () => {
  const user = new InProcessUser({
    'server.mjs': 'setInterval(() => {}, 1000);',
    'mine.ts': `const ids = new Set();
      const invoke = async ({ f, value }) => {
        if (f === 'submit') return ids.add(value) && { type: 'ok' };
        await new Promise((resolve) => setTimeout(resolve, 1500));
        return { type: 'ok', value: [...ids] };
      };
      export default {
        name: 'mine', nodeCount: 1,
        command: () => ({ run: ['node', import.meta.dirname + '/server.mjs'] }),
        ports: [], ready: () => true, clients: { effects: () => ({ invoke }) },
      };`,
  });
  const { exitCode, stdout, stderr } = await user.run(
    'test ./mine.ts --on sim -t 1 --op-timeout 1 --seed 1 --no-report',
  );
  expect(exitCode, stdout + stderr).toBe(0);
});
