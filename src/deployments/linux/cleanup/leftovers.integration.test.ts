import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { linuxTest } from '../../../../test/platform.ts';
import { bootId, isAlive, refOf } from '../proc.ts';
import { healLeftovers, RunningList } from './leftovers.ts';
import { MARKER_VARIABLE, resourceOfCommand } from './resources.ts';

let dir: string;
const children: ChildProcess[] = [];

/** `ip`, `iptables` and `tc` are replaced by scripts that log their arguments. */
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'leftovers-'));
  mkdirSync(join(dir, 'bin'));
  writeFileSync(join(dir, 'calls'), '');
  const rules = '-A INPUT -p tcp -j ACCEPT\\n-A INPUT -p tcp -m tcp --dport 20001 -j FAULTLINE-20001\\n';
  for (const program of ['ip', 'iptables', 'tc']) {
    const script = `#!/bin/sh\n[ "$3" = -S ] && exec printf -- '${rules}'\necho ${program} "$@" >>${dir}/calls\n`;
    writeFileSync(join(dir, 'bin', program), script, { mode: 0o755 });
  }
  vi.stubEnv('PATH', `${dir}/bin:${process.env.PATH}`);
});

afterEach(() => {
  vi.unstubAllEnvs();
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(dir, { recursive: true });
});

const calls = () => readFileSync(join(dir, 'calls'), 'utf8').split('\n').filter(Boolean);
const store = (fields: object) =>
  writeFileSync(join(dir, 'running.json'), JSON.stringify({ control: null, processes: [], ...fields }));
const current = (fields: object) => store({ version: 2, bootId: bootId(), resources: [], ...fields });

async function sleeper(options = {}) {
  const child = spawn('cat', options);
  children.push(child);
  // The `spawn` event can precede the end of `execve`, until which /proc shows an empty environment.
  child.stdin.write('\n');
  await once(child.stdout, 'data');
  return { entry: { name: 'n1', ...refOf(child.pid!)! }, exited: once(child, 'exit') };
}

describe('a version 1 file', () => {
  test('has its namespaces removed, last created first', () => {
    const names = ['faultline-0123abcd', 'faultline-0123abcd-n1'];
    store({ undos: names.map((name) => ['ip', 'netns', 'del', name]) });
    expect(healLeftovers(dir)).toHaveLength(2);
    expect(calls()).toEqual(['ip netns del faultline-0123abcd-n1', 'ip netns del faultline-0123abcd']);
    expect(existsSync(join(dir, 'running.json'))).toBe(false);
  });

  test('of a node has its firewall chain and qdisc removed', () => {
    const iptables = 'iptables -w 10';
    const undos = [
      `${iptables} -X FAULTLINE-20001`,
      `${iptables} -F FAULTLINE-20001`,
      `${iptables} -D INPUT -p tcp -m multiport --ports 20001,20002 -j FAULTLINE-20001`,
      'tc qdisc del dev eth0 root handle 4e21:',
    ];
    store({ undos: undos.map((command) => command.split(' ')) });
    healLeftovers(dir, 'node');
    expect(calls()).toEqual([
      'tc qdisc del dev eth0 root handle 4e21:',
      `${iptables} -D INPUT -p tcp -m tcp --dport 20001 -j FAULTLINE-20001`,
      `${iptables} -F FAULTLINE-20001`,
      `${iptables} -X FAULTLINE-20001`,
    ]);
  });

  test('contributes only the run id of a Docker cleanup, not the program or the script', () => {
    const argv = ['/old/node', '/old/dist/src/deployments/docker/removal-process.js', '0123abcd'];
    expect(resourceOfCommand(argv, 'control')).toEqual({ kind: 'docker-run', run: '0123abcd' });
  });

  test('never has a stored command executed', () => {
    const marker = join(dir, 'marker');
    store({ undos: [['touch', marker], 'ip netns del faultline-0123abcd'.split(' ')] });
    expect(() => healLeftovers(dir)).toThrow(/running\.json was not healed: \["touch",/);
    expect([existsSync(marker), calls()]).toEqual([false, []]);
    expect(existsSync(join(dir, 'running.json'))).toBe(true);
  });

  linuxTest('has a process killed only if it runs in the run directory', async () => {
    const [node, bystander] = [await sleeper({ cwd: join(dir, 'bin') }), await sleeper()];
    store({ processes: [node.entry, bystander.entry], undos: [] });
    expect(healLeftovers(dir)).toEqual([
      expect.stringMatching(/^killed n1/),
      expect.stringMatching(/^did not kill n1/),
    ]);
    await node.exited;
    expect(isAlive(bystander.entry)).toBe(true);
  });
});

test.each([
  ['a namespace of the user', { undos: [['ip', 'netns', 'del', 'production']] }],
  ['an extra argument', { undos: [['ip', 'netns', 'del', 'faultline-0123abcd', '-all']] }],
  ["a node's resource", { undos: ['tc qdisc del dev eth0 root handle 1:'.split(' ')] }],
  ['an unknown kind', { version: 2, bootId: 'b', resources: [{ kind: 'constructor' }] }],
  [
    'an extra field',
    { version: 2, bootId: 'b', resources: [{ kind: 'docker-run', run: '0123abcd', x: '' }] },
  ],
  ['a process group', { undos: [], processes: [{ name: 'n1', pid: -1, startTicks: '1' }] }],
  ['no list of resources', {}],
])('a file with %s is rejected', (_, fields) => {
  store(fields);
  expect(() => healLeftovers(dir)).toThrow(expect.objectContaining({ code: 'malformed-file' }));
  expect(calls()).toEqual([]);
});

test('a newer version and a symbolic link are rejected', () => {
  store({ version: 3 });
  expect(() => healLeftovers(dir)).toThrow(/written by a newer faultline/);
  symlinkSync('../running.json', join(dir, 'bin', 'running.json'));
  expect(() => healLeftovers(join(dir, 'bin'))).toThrow(/not a regular file/);
});

test('processes are killed only in the boot that recorded them', async () => {
  const { entry, exited } = await sleeper();
  current({ bootId: randomUUID(), processes: [entry] });
  expect(healLeftovers(dir)).toEqual([]);
  expect(isAlive(entry)).toBe(true);
  current({ processes: [entry] });
  expect(healLeftovers(dir)).toEqual([expect.stringMatching(/^killed n1/)]);
  await exited;
});

test('marked processes are killed, and those of another run are not', async () => {
  const marked = (marker: string) => sleeper({ env: { ...process.env, [MARKER_VARIABLE]: marker } });
  const marker = randomUUID();
  const [ours, other] = [await marked(marker), await marked(randomUUID())];
  current({ resources: [{ kind: 'marked-processes', marker }] });
  expect(healLeftovers(dir)).toEqual([`killed process ${ours.entry.pid}, left behind by ${dir}`]);
  await ours.exited;
  expect(isAlive(other.entry)).toBe(true);
});

test('what a run writes is healed once its control process is gone', () => {
  const list = new RunningList(dir);
  list.open();
  list.addResource({ kind: 'netns', name: 'faultline-0123abcd' });
  expect(healLeftovers(dir)).toEqual([expect.stringContaining('still going on')]);
  store({ ...JSON.parse(readFileSync(join(dir, 'running.json'), 'utf8')), control: null });
  healLeftovers(dir);
  expect(calls()).toEqual(['ip netns del faultline-0123abcd']);
});

test('a run is left alone while its file is fresh, if only one of the two processes has /proc', () => {
  const resources = [{ kind: 'netns', name: 'faultline-0123abcd' }];
  const other = bootId() === 'unknown' ? randomUUID() : 'unknown';
  current({ bootId: other, pidNamespace: other, control: { pid: 1, startTicks: 'none' }, resources });
  expect(healLeftovers(dir)).toEqual([expect.stringContaining('left alone')]);
  utimesSync(join(dir, 'running.json'), 1, 1);
  healLeftovers(dir);
  expect(calls()).toEqual(['ip netns del faultline-0123abcd']);
});

describe('a run in another PID namespace, whose control process is invisible here', () => {
  const resources = [{ kind: 'netns', name: 'faultline-0123abcd' }];
  const elsewhere = { pidNamespace: 'pid:[1]', control: { pid: 1, startTicks: 'none' }, resources };

  test('is left alone while its file is fresh, and healed afterwards', () => {
    current(elsewhere);
    expect(healLeftovers(dir)).toEqual([expect.stringContaining('left alone')]);
    expect(calls()).toEqual([]);
    utimesSync(join(dir, 'running.json'), 1, 1);
    healLeftovers(dir);
    expect(calls()).toEqual(['ip netns del faultline-0123abcd']);
  });

  test('keeps its file fresh', () => {
    vi.useFakeTimers();
    const running = new RunningList(dir);
    try {
      running.open();
      utimesSync(join(dir, 'running.json'), 1, 1);
      vi.advanceTimersByTime(5000);
      expect(statSync(join(dir, 'running.json')).mtimeMs).toBeGreaterThan(1000);
    } finally {
      running.remove();
      vi.useRealTimers();
    }
  });
});
