/** The example nodes as real processes, in three languages. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { execa, execaSync } from 'execa';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { User } from '../cli/user.ts';
import { gates, startGated, succeedsAfter } from '../deployments/gates.ts';
import { nightly, sample } from '../tiers.ts';
import { EXAMPLES } from './examples.ts';

const LOAD = '--node-count 3 --time-limit 2 --rate 100 --op-timeout 5 --init-timeout 60 --seed 1 --no-report';
const FAULTS = '--nemesis partition --nemesis-interval 0.5 --latency 5 --latency-dist uniform';
/** Long enough for a retry on a loaded machine. */
const CONVERGENT = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

// Keeps __pycache__ out of the examples.
vi.stubEnv('PYTHONDONTWRITEBYTECODE', '1');

const has = (program: string) => execaSync(program, ['--version'], { reject: false }).exitCode === 0;

async function expectValid(workload: string, program: string): Promise<void> {
  const recoveryS = CONVERGENT.includes(workload) ? 6 : 2;
  const words = `maelstrom test -w ${workload} --bin ${program} ${LOAD} ${FAULTS} --recovery ${recoveryS}`;
  const { exitCode, stdout, stderr } = await new InProcessUser().run(words);
  expect(exitCode, stdout + stderr).toBe(0);
}

describe('real nodes', () => {
  // Each workload runs in at least one language. The simulator runs every JavaScript node.
  const javaScript = [
    ['kafka', 'kafka.mjs'],
    ['lin-kv', 'lin-kv.mjs'],
    ['g-counter', 'counter.mjs'],
  ];
  it.each(sample(javaScript, 1))('JavaScript passes %s', (workload, file) =>
    expectValid(workload, `${EXAMPLES}/js/${file}`),
  );

  nightly(() => {
    it('a node whose every response is wrong fails', async () => {
      const user = new User({
        'node.mjs': `import { Node } from '${EXAMPLES}/js/node.mjs';\nnew Node().on('echo', () => ({ echo: 'no' }));`,
      });
      const { exitCode, stdout } = await user.run(
        `maelstrom test -w echo --bin node.mjs ${LOAD} --recovery 1`,
      );
      expect(stdout).toMatch(/wrong-echo: .* received "no"/);
      expect(exitCode).toBe(1);
    });
  });

  const python = [
    ['pn-counter', 'counter.py'],
    ['echo', 'echo.py'],
    ['broadcast', 'broadcast.py'],
    ['txn-list-append', 'txn.py'],
    ['txn-rw-register', 'txn.py'],
  ];
  nightly(() => {
    if (has('python3'))
      it.each(python)('Python passes %s', (workload, file) =>
        expectValid(workload, `${EXAMPLES}/python/${file}`),
      );
    else it.skip('Python: NOT TESTED, python3 is not installed', () => {});

    if (has('rustc'))
      describe('Rust', () => {
        const program = path.join(new User().dir, 'node');
        beforeAll(async () => void (await execa('rustc', [`${EXAMPLES}/rust/main.rs`, '-o', program])));
        it.each(['unique-ids', 'echo', 'broadcast', 'g-set'])('passes %s', (workload) =>
          expectValid(workload, program),
        );
      });
    else it.skip('Rust: NOT TESTED, rustc is not installed', () => {});
  });

  it('are killed, paused and initialized again, and the store has the files of Maelstrom', async () => {
    const user = new InProcessUser({
      'node.ts': `import '${EXAMPLES}/js/unique-ids.mjs';\nexport type Unused = number;`,
      'faults.yaml':
        '- { at: 0.1, fault: pause, on: [a], for: 0.3 }\n- { at: 0.5, fault: kill, on: [b], for: 0.1 }',
      ...gates(succeedsAfter('start', 'generate')),
    });
    const { exitCode, stdout, stderr } = await startGated(
      user,
      'maelstrom test -w unique-ids --bin node.ts --nodes a,b --time-limit 2 --rate 50 --recovery 2 --init-timeout 60 ' +
        '–schedule faults.yaml --op-timeout 1 --log-stderr --log-net-send',
    );
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toMatch(
      /^kill +\d+ faults? took effect.*\npause +\d+ faults? took effect|^pause .*\nkill /m,
    );
    expect(stderr).toMatch(/"–schedule" starts with an en dash/);
    expect(stderr).toMatch(/^a: started as a$/m);
    expect(stderr).toMatch(/^net: send \{"id":\d+,"src":"c0","dest":"a","body":\{"type":"generate"/m);
    const logs = readdirSync(path.join(user.dir, 'store/latest/node-logs'));
    expect(logs).toEqual(['a.log', 'b.log']);
    expect(logs.map((log) => user.read('store/latest/node-logs', log)).join('')).toMatch(
      /^(started as [ab]\n){3,}$/,
    );
    expect(user.read('store/latest/results.edn')).toMatch(
      /:servers \{:send-count 0,[\s\S]*\n :valid\? true\}\n$/,
    );
    // On a busy machine the restart is slow, which a warning then reports.
    const valid = /^VALID.*\n( {2}warning: .*\n)* {2}✓ unique-ids/;
    for (const stored of ['store/latest', 'store/latest/history.edn'])
      expect((await user.run(`check ${stored} --no-report`)).stdout).toMatch(valid);
  });
});
