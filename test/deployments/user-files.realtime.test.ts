/** What the programs of a target file can do to the user's files, on the deployments other than `local`. */
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import netns from '../../src/deployments/netns.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';
import { titled } from '../titled.ts';

const SERVER = `
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [file, host] = process.argv.slice(2);
createServer(({ method, url }, response) => {
  if (method === 'PUT') appendFileSync(file, url.slice(1) + ' ', { flush: true });
  response.end([...new Set(readFileSync(file, 'utf8').split(' '))].join(' '));
}).listen(8080, host);`;
const RUN = 'run: node {dir}/server.mjs {dir}/db.txt {host}\nports: [8080]\n';
const CLIENT = "clients: { set: { http: { add: 'PUT /{value}', read: GET / } } }\n";
const TESTS = 'tests: sh tests.sh {host}\n';
const OPTIONS = '-t 0.6 --rate 50 --recovery 0.5 --seed 1 --no-report';

const project = (target: string, others = {}) =>
  new InProcessUser({ 'target.yaml': target, 'server.mjs': SERVER, 'db.txt': ' ', ...others });
const [noNetns, noEngine] = [(await netns.available()).reason, (await docker.available()).reason];

// The copies of changed files outlive a run.
beforeEach(() => {
  const directory = mkdtempSync(`${tmpdir()}/copies-`);
  vi.stubEnv('TMPDIR', directory);
  return () => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  };
});

describe.skipIf(noNetns)(titled('on netns', noNetns), () => {
  it("nodes share a private copy, which outlasts a restart but not the check's cluster", async () => {
    const user = project(
      `${RUN}${CLIENT}count: 2\nprepare: ['touch {dir}/made {dir}/kept']\nmayChange: [kept]`,
      {
        'faults.yaml': '- { at: 0.2, fault: kill, on: [n1, n2], for: 0.1 }',
      },
    );
    const { exitCode, stdout, stderr } = await user.run(
      `test target.yaml --on netns --schedule faults.yaml ${OPTIONS}`,
    );
    expect([exitCode, user.read('db.txt')], stdout + stderr).toEqual([0, ' ']);
    expect(['made', 'kept'].map((name) => existsSync(`${user.dir}/${name}`))).toEqual([false, true]);
    expect(stderr).toMatch(/private copy of db\.txt;.*only \{data\}/s);
  });

  it('a power failure reaches {data}', async () => {
    const target = `${RUN.replace('{dir}/db', '{data}/db')}${CLIENT}files: { db.txt: ' ' }`;
    const user = project(target.replace('{ http:', '{ check: false, http:'), {
      'server.mjs': SERVER.replace('flush: true', ''),
      'faults.yaml': '- { at: 0.4, fault: power, on: [n1], for: 0.1 }',
    });
    const { exitCode, stdout } = await user.run(
      `test target.yaml --on netns --schedule faults.yaml ${OPTIONS}`,
    );
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/lost/)]);
  });

  it('a store under mayChange gets no record of the check, and a warning under disk faults', async () => {
    const user = project(`${RUN}${CLIENT}mayChange: [db.txt]`, {
      'faults.yaml': '- { at: 0.2, fault: power, on: [n1], for: 0.1 }',
    });
    const { exitCode, stdout, stderr } = await user.run(
      `test target.yaml --on netns --schedule faults.yaml ${OPTIONS}`,
    );
    expect([exitCode, user.read('db.txt')], stdout + stderr).toEqual([0, expect.stringMatching(/\d/)]);
    expect(stdout).toContain('warning: the disk faults did not reach db.txt');
    expect(JSON.parse(user.read('runs/latest/result.json')).warningDetails).toContainEqual(
      expect.objectContaining({ code: 'files-beyond-disk-faults', data: { files: ['db.txt'] } }),
    );
  });

  it('tests run in the view of the nodes', async () => {
    const user = project(`${RUN}${TESTS}prepare: ['touch {dir}/made']`, {
      'tests.sh': 'cat made && echo 1 >db.txt',
    });
    const { exitCode } = await user.run(`test target.yaml --on netns ${OPTIONS}`);
    expect([exitCode, user.read('db.txt')]).toEqual([0, ' ']);
  });

  it('the guard takes over if the view cannot be mounted', async () => {
    const user = project(RUN + CLIENT, { 'bin/mount': '#!/bin/sh\necho "no overlay" >&2; exit 1' });
    chmodSync(`${user.dir}/bin/mount`, 0o755);
    vi.stubEnv('PATH', `${user.dir}/bin:${process.env.PATH}`);
    const { exitCode, stderr } = await user.run(`test target.yaml --on netns ${OPTIONS}`);
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringMatching(/no overlay.*db\.txt has changed.*saved as/s),
    ]);
  });
});

nightly(() =>
  it.skipIf(noEngine)(
    titled('on docker, the guard watches the tests', noEngine),
    { timeout: 600_000 },
    async () => {
      const user = project(RUN + TESTS, { 'tests.sh': 'echo 1 >db.txt' });
      // The node's user in the container must be able to read the server.
      chmodSync(user.dir, 0o755);
      const { exitCode, stderr } = await user.run(`test target.yaml --on docker ${OPTIONS}`);
      expect([exitCode, stderr]).toEqual([254, expect.stringMatching(/db\.txt has changed.*saved as/s)]);
    },
  ),
);
