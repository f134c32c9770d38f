/** How the servers of a target file start, and how its existing tests run. */
import { chmodSync, existsSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { tracerHost } from '../../src/runtimes/native/tracer/addon.ts';
import { CAN_RUN_GUESTS, withGuests } from '../conformance/native/guest.ts';
import { InProcessUser } from './in-process.ts';

/** Its third add starts a child process. */
const SERVER = `
const values = new Set();
require('node:http').createServer(({ method, url }, response) => {
  if (method === 'PUT' && values.add(+url.slice(1)).size === 3) require('node:child_process').execSync(':');
  response.end(JSON.stringify([...values]));
}).listen(process.argv[3], process.argv[2]);`;
const TARGET = {
  run: 'node {dir}/server.cjs {host} {port}',
  ports: [18474],
  clients: { set: { http: { add: 'PUT /{value}', read: 'GET /' } } },
};
const TEST = 'test target.yaml -t 1 -r 20 --seed 1 --no-report';

function userWith(fields: object, files = {}): InProcessUser {
  return new InProcessUser({
    'target.yaml': stringify({ ...TARGET, ...fields }),
    'server.cjs': SERVER,
    ...files,
  });
}

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe.runIf(CAN_RUN_GUESTS)(withGuests('a target file'), () => {
  it.each(['local', 'sim'])('shows the output of a failed script, which gets {data}, on %s', async (on) => {
    const user = userWith(
      { prepare: ['sh start.sh'], files: { 'start.sh': 'migrate {data}', secret: '{env.DB_PASSWORD}' } },
      { 'bin/migrate': '#!/bin/sh\n[ -s "$1/secret" ] && echo "no table in $1"; exit 3' },
    );
    chmodSync(path.join(user.dir, 'bin/migrate'), 0o755);
    vi.stubEnv('PATH', `${user.dir}/bin:${process.env.PATH}`);
    vi.stubEnv('DB_PASSWORD', 'Zq81-hidden');
    const { stdout } = await user.run(`${TEST} --on ${on}`);
    expect(stdout).toMatch(/exit code 3.*no table in \S*\/data\/n1/);
    expect(user.read('runs/latest/logs/n1.log')).toContain('no table in /');
    const retained = ['start.sh', 'secret'].filter((name) =>
      existsSync(path.join(user.dir, 'runs/latest/data/n1', name)),
    );
    expect(retained).toEqual(on === 'local' ? ['start.sh'] : []);
  });

  it('starts again natively when its load meets a limit of the Node runtime, and replays', async () => {
    const user = userWith({ run: 'node server.cjs {host} {port}' });
    const { exitCode, stderr } = await user.run(`${TEST} --on sim`);
    expect([exitCode, stderr.match(/on the native runtime.*execSync/g)?.length], stderr).toEqual([0, 1]);
    expect(JSON.parse(user.read('runs/latest/scenario.json')).nativeFallbacks).toMatchObject([
      { nodes: ['n1'] },
    ]);
    expect((await user.run('check runs/latest')).exitCode).toBe(0);
    const replayed = await user.run('replay runs/latest --json');
    expect(JSON.parse(replayed.stdout)).toMatchObject({ comparison: { sameTrace: true } });
    // The program may have changed since, so only a replay dates the reason.
    expect([stderr, replayed.stderr].map((text) => /The stored run.*execSync/.test(text))).toEqual([
      false,
      true,
    ]);
  });

  it.each([
    ['local', 'echo "no $URL"; exit 4', /fail before any fault.*exit code 4.*no 127\./s],
    ['local', 'mkdir fixture', /pass once, but fail when they run again/],
    ['sim', 'sleep 999', /did not finish before any fault/],
  ])('gets no verdict on %s from the tests "%s"', async (on, script, message) => {
    const user = userWith({ clients: undefined, tests: 'URL={host} sh tests.sh' }, { 'tests.sh': script });
    const { exitCode, stderr } = await user.run(`${TEST} --on ${on}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(message)]);
  });
});

it('says what to do where the native runtime cannot run', async () => {
  vi.spyOn(tracerHost, 'platform').mockReturnValue('darwin arm64');
  const { exitCode, stderr } = await userWith({}).run(`${TEST} --on sim`);
  expect([exitCode, stderr]).toEqual([
    254,
    expect.stringMatching(/execSync.*only on Linux.*pass --on local/),
  ]);
});

it('prefers a list named data to the data directory', async () => {
  const user = userWith({
    lists: { data: { each: 'peer-{id}' } },
    run: 'node a.cjs',
    files: { 'a.cjs': 'throw "{data}"' },
  });
  expect((await user.run(`${TEST} --on sim`)).stdout).toContain('peer-n1');
});

it('rejects tests that are given no address', async () => {
  expect((await userWith({ tests: 'PORT={port} npm test' }).run(TEST)).stderr).toContain(
    'the address of a node',
  );
});
