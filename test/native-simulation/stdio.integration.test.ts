/** Maelstrom nodes and client programs in the simulator. Go and Rust are in the nightly test. */
import { execFileSync } from 'node:child_process';
import { chmodSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { cellsOf } from '../../src/cli/suite/cells.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { COMMAND } from '../cli/user.ts';
import { nightly, sample } from '../tiers.ts';
import { MAELSTROM, needing, Project } from './project.ts';

const { title, ...options } = needing('programs on standard streams', ['/usr/bin/python3']);

describe(title, options, () => {
  const user = new Project();
  beforeAll(() => void execFileSync('cc', ['-o', 'ids', 'unique-ids.c'], { cwd: user.dir }));

  it('the bug of a node in C is found, replayed and shrunk', async () => {
    const found = await user.runJson(`${MAELSTROM} -w unique-ids --bin ids --nemesis kill`);
    expect(found.valid).toBe(false);
    expect(user.read('store/latest/result.json')).toMatch(/"fingerprint"[\s\S]*\/ids"/);
    await user.expectReplay(found);
    const { stdout } = await user.run('shrink store/latest --jobs 1 --no-report');
    expect(stdout).toMatch(/duplicate-id[\s\S]*Shrunk to 1 fault, 2 operations, 1 node/);
  });

  nightly(() => {
    it("a script with a variable named node runs on the user's interpreter, and replays once compiled", async () => {
      user.write('bin/echo.py', user.read('python/echo.py').replace('python3', 'own-python'));
      user.write('bin/node.py', user.read('python/node.py'));
      chmodSync(path.join(user.dir, 'bin/echo.py'), 0o755);
      symlinkSync('/usr/bin/python3', path.join(user.dir, 'bin/own-python'));
      vi.stubEnv('PATH', `${user.dir}/bin:${process.env.PATH}`);
      onTestFinished(() => void vi.unstubAllEnvs());
      const result = await user.runJson(`${MAELSTROM} -w echo --bin bin/echo.py`);
      expect(result.valid).toBe(true);
      execFileSync('/usr/bin/python3', ['-m', 'compileall', '-q', 'bin'], { cwd: user.dir });
      await user.expectReplay(result);
    });
  });

  it('a node that exits is reported with its last words', async () => {
    user.write('quit', '#!/bin/sh\nread request\necho "no $(echo luck)" >&2\nexit 3\n');
    chmodSync(path.join(user.dir, 'quit'), 0o755);
    const { exitCode, stdout } = await user.run(`${MAELSTROM} -w echo --bin quit`);
    expect(stdout).toMatch(/node n\d exited with code 3[\s\S]*stderr: no luck/);
    expect(exitCode).toBe(2);
  });

  it.each(
    sample(
      [
        [['/usr/bin/python3', 'client.py']],
        [['node', 'client.mjs']],
        [['sh', '-c', 'echo starting >&2; node client.mjs']],
      ],
      1,
    ),
  )('the client %j is replaced after a timeout, and replays', (command) =>
    user.expectClientToWork({ command }),
  );

  it.each(
    sample(
      [
        [['no-such-client'], 'there is no program no-such-client'],
        [['false'], 'the client "false" has ended (exit code 1)'],
        [['/usr/bin/python3', '-c', 'import absent'], "ModuleNotFoundError: No module named 'absent'"],
        [['sh', '-c', `read node; echo '{"type":"ok"}'; cat >/dev/null`], 'does it flush its output'],
      ],
      1,
    ),
  )('the client %j gives its reason, and no verdict', async (command, message) => {
    const { error, valid, reasons } = await user.testClient({ command });
    expect(error?.message ?? reasons.join()).toContain(message);
    expect(valid ?? 'unknown').toBe('unknown');
  });

  it('one SIGINT stops a run gracefully', async () => {
    const words = `${MAELSTROM.replace('limit 2', 'limit 100000')} -w unique-ids --bin ids`;
    const running = execa(process.execPath, [COMMAND, ...words.split(' ')], { cwd: user.dir, reject: false });
    // The line of progress needs a turn of the event loop too.
    await new Promise((resolve) => running.stderr.on('data', (text) => /^sim /m.test(text) && resolve(0)));
    running.kill('SIGINT');
    expect(await running).toMatchObject({ exitCode: 2, stdout: expect.stringContaining('interrupted') });
  });

  it('a suite uses the simulator for them only if it says so', async () => {
    const client = path.join(user.dir, user.withClient({ command: ['node', 'client.mjs'] }));
    const tests = [
      { targets: `maelstrom:${user.dir}/ids`, workloads: 'echo' },
      { targets: `maelstrom:${user.dir}/ids`, workloads: 'echo', on: 'sim' },
      { targets: client },
      { targets: path.join(user.dir, 'my-server.ts') },
    ];
    user.write('suite.yaml', JSON.stringify({ tests }));
    const suite = await readSuite(path.join(user.dir, 'suite.yaml'));
    const cells = await cellsOf({ suite, night: '1', catalog: new Catalog() });
    expect(cells.map(({ work }) => work.input.on)).toEqual(['local', 'sim', 'local', 'sim']);
  });
});
