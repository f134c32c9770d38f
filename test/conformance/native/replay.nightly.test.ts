/**
 * Two processes run the same scenarios at the same time, in opposite orders. In one, glibc and Go act as on
 * an old CPU. They share one core, so that each keeps preempting the other.
 */

import { mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { workerExecArgv } from '../../../src/engine/pool/v8-flags.ts';
import { isInstalled } from '../../installed.ts';
import { CAN_RUN_GUESTS, Scratch, withGuests } from './guest.ts';

const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const source = (name) => here(`../../fixtures/native-servers/${name}`);
const scratch = new Scratch();

const BUILT = here('../../../.cache/native-servers');
const TIMEOUT_MS = 900_000;
/** Each program has one scenario for each entry. */
const NEMESES = [['kill'], ['power'], ['pause', 'kill']];
const FEATURES = 'AVX AVX2 AVX512F AVX512CD AVX512VL BMI2 ERMS FMA RTM SSE4_1 SSE4_2 SSSE3 XSAVEC'.split(' ');
const tunables = (features) => `glibc.cpu.hwcaps=${features.map((each) => `-${each}`)}`;
const MASKED = { GLIBC_TUNABLES: tunables(FEATURES), GODEBUG: 'cpu.all=off' };
/** The environment is an input of a program, so the other process gets settings that mask nothing. */
const UNMASKED = {
  GLIBC_TUNABLES: tunables(FEATURES.map((each) => 'Z'.repeat(each.length))),
  GODEBUG: 'zzz.all=off',
};

const fixture = (language) => ({ target: source('target.ts'), settings: { language } });
const PROGRAMS = [
  { name: 'Redis', needs: 'redis-server', input: { target: 'redis' } },
  { name: 'PostgreSQL', needs: '/usr/lib/postgresql/*/bin/postgres', input: { target: 'postgres' } },
  { name: 'etcd', needs: 'etcd', input: { target: 'etcd' }, faults: ['partition'] },
  { name: 'NATS', needs: 'nats-server', input: { target: 'nats' }, faults: ['partition'] },
  { name: 'Python', needs: '/usr/bin/python3', input: fixture('python') },
  { name: 'Node', needs: process.execPath, input: fixture('node') },
  {
    name: 'Go',
    needs: 'go',
    input: fixture('go'),
    build: ['build', '-o', 'go-server', source('server.go')],
  },
  {
    name: 'Java',
    needs: 'javac',
    input: fixture('java'),
    build: ['-d', '.', source('Server.java')],
  },
  {
    name: 'C and sh',
    needs: 'cc',
    input: fixture('shell'),
    build: ['-o', 'inetd', source('inetd.c')],
  },
];

const firstCpu = () => /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1];

async function runAll(environment, scenarios) {
  // With a cache of its own, each process also runs `prepare`.
  const env = { XDG_CACHE_HOME: `${scratch.directory}/${environment.GODEBUG}` };
  const node = [process.execPath, ...workerExecArgv([])];
  const argv = [...node, here('replay-worker.mjs'), JSON.stringify({ environment, scenarios })];
  return JSON.parse((await execa('taskset', ['-c', firstCpu(), ...argv], { env })).stdout);
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('trace hashes are equal with and without CPU features'), () => {
  beforeAll(() => void mkdirSync(BUILT, { recursive: true }));
  afterAll(() => scratch.remove());

  for (const { name, needs, input, faults = [], build } of PROGRAMS) {
    if (!isInstalled(needs)) {
      it.skip(`${name}: NOT TESTED, it needs ${needs}`, () => {});
      continue;
    }
    it(name, { timeout: TIMEOUT_MS }, async () => {
      if (build !== undefined) await execa(needs, build, { cwd: BUILT });
      const scenarios = NEMESES.map((nemeses, i) => ({
        ...{ ...input, on: 'sim', workload: 'set', seed: i + 1, nemeses: [...nemeses, ...faults] },
        ...{ rate: 10, timeLimitS: 2, nemesisIntervalS: 0.5, recoveryS: 2, opTimeoutS: 1 },
      }));
      const [plain, masked] = await Promise.all([
        runAll(UNMASKED, scenarios),
        runAll(MASKED, scenarios.toReversed()),
      ]);
      expect(masked).toEqual(plain);
      const runs = Object.values(plain);
      expect(new Set(runs.map(({ hash }) => hash)).size).toBe(scenarios.length);
      expect(runs.filter(({ ok, faults }) => ok === 0 || faults === 0)).toEqual([]);
    });
  }
});
