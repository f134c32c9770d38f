/** The local deployment end to end: real processes, real signals, and complete cleanup. */
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { linuxTest } from '../../test/platform.ts';
import { nightly } from '../../test/tiers.ts';
import { bundleWhole } from '../catalog/module.ts';
import type { Client } from '../core/client.ts';
import type { LogLine } from '../core/cluster.ts';
import { withKind } from '../target/kinds.ts';
import type { Target } from '../target/target.ts';
import type { ClusterSpec } from './deployment.ts';
import { RealCluster } from './linux/cluster.ts';
import { HOST_PATH } from './linux/paths.ts';
import { isAlive, type ProcessRef, refOf, stateOf } from './linux/proc.ts';
import { LocalBackend, type LocalOptions } from './local/backend.ts';
import local, { healLeftovers } from './local.ts';

/** Plain JavaScript, which a node's process can load too. */
const ECHO = fileURLToPath(new URL('../../test/fixtures/echo/index.mjs', import.meta.url));
const { default: echo } = (await import(/* @vite-ignore */ pathToFileURL(ECHO).href)) as { default: Target };
/** State of a listening socket in /proc/net/tcp. */
const LISTENING = '0A';
const NODES = ['n1', 'n2', 'n3'];

let runDir: string;
let logs: LogLine[];
let cluster: RealCluster | undefined;

beforeEach(() => {
  runDir = mkdtempSync(join(tmpdir(), 'faultline-local-'));
  logs = [];
});

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
  rmSync(runDir, { recursive: true, force: true });
});

function spec(): ClusterSpec {
  return {
    target: withKind('env', echo),
    targetPath: ECHO,
    bundle: bundleWhole,
    settings: {},
    workload: 'echo',
    nodes: NODES,
    concurrency: 3,
    seed: 1,
    needs: [],
    runDir,
    onLog: (line) => logs.push(line),
  };
}

async function start(): Promise<RealCluster> {
  cluster = (await local.start(spec())) as RealCluster;
  await cluster.ready();
  return cluster;
}

function startLocal(given: ClusterSpec, options?: LocalOptions): Promise<RealCluster> {
  return RealCluster.start(given, (backend) => LocalBackend.open(backend, options));
}

interface Answer {
  readonly count: number;
  readonly told: Readonly<Record<string, number>>;
}

let processes = 0;

function clientOf(node: string): Client {
  return cluster!.client(processes++, node);
}

function invoke(client: Client, f: string): Promise<Answer> {
  return new Promise((resolve) => client.invoke({ f }, ({ value }) => resolve(value as Answer)));
}

/** Sends a request to a node on a new connection. */
async function ask(node: string): Promise<Answer> {
  const client = clientOf(node);
  const answer = await invoke(client, 'get');
  client.close();
  return answer;
}

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 5));
}

interface Running {
  readonly processes: readonly (ProcessRef & { name: string })[];
}

function runningIn(dir: string): Running['processes'] {
  return (JSON.parse(readFileSync(join(dir, 'running.json'), 'utf8')) as Running).processes;
}

function pidOf(node: string): number {
  return runningIn(runDir).find((each) => each.name === node)!.pid;
}

/** The ports on which a process listens, according to the kernel. */
function listeningPorts(pid: number): number[] {
  const sockets = readdirSync(`/proc/${pid}/fd`).map((fd) => linkOf(`/proc/${pid}/fd/${fd}`));
  const lines = readFileSync('/proc/net/tcp', 'utf8').split('\n').slice(1);
  return lines
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields[3] === LISTENING && sockets.includes(`socket:[${fields[9]}]`))
    .map((fields) => Number.parseInt(fields[1]!.split(':')[1]!, 16));
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
    socket.on('connect', () => socket.destroy());
  });
}

describe('a local cluster', () => {
  test('starts real processes that communicate, and reports their roles', async () => {
    const { view } = await start();
    const pids = NODES.map(pidOf);
    expect(new Set(pids).size).toBe(3);
    expect(pids).not.toContain(process.pid);
    expect((await invoke(clientOf('n1'), 'add')).count).toBe(1);
    await until(async () => (await ask('n2')).told.n1 === 1 && (await ask('n3')).told.n1 === 1);
    await until(() => view.nodes.every((node) => node.role === 'ready'));
    expect(view.nodes.map(({ id, state }) => `${id} ${state}`)).toEqual(['n1 up', 'n2 up', 'n3 up']);
    const hello = logs.filter(({ text }) => text.includes('"name":"hello"'));
    expect(hello.map(({ node }) => node).sort()).toEqual(NODES);
  });

  // In CI, the deployment conformance suite covers this.
  nightly(() => {
    test('a partition is one-way, and healing it returns the evidence and restores the link', async () => {
      const { faults } = await start();
      const client = clientOf('n1');
      await faults.net!.cut([{ from: 'n1', to: 'n2' }]);
      for (let i = 0; i < 5; i++) await invoke(client, 'add');
      await invoke(clientOf('n2'), 'add');
      await until(async () => (await ask('n3')).told.n1 === 5 && (await ask('n1')).told.n2 === 1);
      expect((await ask('n2')).told.n1).toBeUndefined();
      const effect = await faults.net!.mend();
      expect(effect.count).toBeGreaterThanOrEqual(5);
      expect(effect.evidence).toEqual({ messagesStopped: effect.count });
      await until(async () => {
        await invoke(client, 'add');
        return (await ask('n2')).told.n1 !== undefined;
      });
    });
  });

  // In CI, the deployment conformance suite covers this.
  nightly(() => {
    test('kill sends SIGKILL, and a restart recovers synced data', async () => {
      const { faults, view } = await start();
      const client = clientOf('n1');
      for (let i = 0; i < 3; i++) await invoke(client, 'add');
      const ref = refOf(pidOf('n1'))!;
      expect(await faults.process.kill(['n1'])).toEqual({
        count: 1,
        evidence: { killed: ['n1'], pids: [ref.pid], signal: 'SIGKILL' },
      });
      expect(isAlive(ref)).toBe(false);
      expect(view.nodes[0]).toEqual({ id: 'n1', state: 'down', role: 'unknown' });
      expect((await faults.process.kill(['n1'])).count).toBe(0);

      const { count, evidence } = await faults.process.start(NODES);
      expect([count, evidence.started]).toEqual([0, ['n1']]);
      expect(pidOf('n1')).not.toBe(ref.pid);
      expect((await ask('n1')).count).toBe(3);
      await invoke(clientOf('n2'), 'add');
      await until(async () => (await ask('n1')).told.n2 === 1);
      expect(cluster!.exits).toEqual([]);
    });
  });

  test('a pause stops the process until it is resumed, or killed', async () => {
    const { faults, view } = await start();
    const pid = pidOf('n1');
    const effect = await faults.process.pause!(['n1']);
    expect(effect).toEqual({ count: 1, evidence: { paused: ['n1'], pids: [pid], signal: 'SIGSTOP' } });
    expect(stateOf(pid)).toBe('T');
    expect(view.nodes[0]!.state).toBe('paused');
    let isAnswered = false;
    const answer = ask('n1').then(() => {
      isAnswered = true;
    });
    await ask('n2');
    expect(isAnswered).toBe(false);
    expect((await faults.process.resume!(NODES)).evidence).toMatchObject({ resumed: ['n1'], pids: [pid] });
    await answer;
    expect(view.nodes[0]!.state).toBe('up');
    await faults.process.pause!(['n2']);
    expect((await faults.process.kill(['n2'])).count).toBe(1);
  });

  test('a node that exits by itself is detected, and its clients get no false outcome', async () => {
    const { view, exits } = await start();
    let completed = false;
    clientOf('n2').invoke({ f: 'break' }, () => {
      completed = true;
    });
    await until(() => view.nodes[1]!.state === 'down');
    expect(exits).toMatchObject([{ node: 'n2', reason: 'broken on demand (exit code 1)' }]);
    expect(logs.some(({ node, text }) => node === 'n2' && text.includes('"name":"exited"'))).toBe(true);
    expect(completed).toBe(false);
  });

  test('a client that throws makes its operation info, and the log has the reason', async () => {
    const { exits } = await start();
    const id = `c${processes}`;
    const client = clientOf('n1');
    const completion = await new Promise((resolve) => client.invoke({ f: 'explode' }, resolve));
    expect(completion).toEqual({ type: 'info', error: 'client-error' });
    expect(exits).toMatchObject([{ node: id, reason: 'the client explodes' }]);
    expect(logs.some(({ node, text }) => node === id && text.includes('EchoClient.onMessage'))).toBe(true);
  });

  test('a heal during a start does not start the node twice', async () => {
    const { faults, view } = await start();
    await faults.process.kill(['n1']);
    const both = [faults.process.start(['n1']), cluster!.heal(), faults.process.pause!(['n1'])];
    await Promise.all(both);
    const begun = logs.filter(({ node, text }) => node === 'n1' && text.includes('"name":"starting"'));
    expect(begun.length).toBe(2);
    expect(view.nodes[0]!.state).toBe('paused');
    expect(cluster!.exits).toEqual([]);
  });

  // In CI, the deployment conformance suite covers this.
  nightly(() => {
    test('heal removes every fault, whichever nemesis injected it', async () => {
      const { faults, view } = await start();
      await faults.net!.cut([{ from: 'n1', to: 'n2' }]);
      await faults.net!.shape!([{ from: 'n1', to: 'n3' }], { delayMs: 60_000 });
      await faults.process.kill(['n2']);
      await faults.process.pause!(['n3']);
      await cluster!.heal();
      expect(view.nodes.map(({ state }) => state)).toEqual(['up', 'up', 'up']);
      await until(async () => {
        await invoke(clientOf('n1'), 'add');
        return (await ask('n2')).told.n1 !== undefined && (await ask('n3')).told.n1 !== undefined;
      });
    });
  });

  linuxTest('close leaves no process or open port, even of paused nodes, and is idempotent', async () => {
    // Other test files have run in this process.
    const earlier = listeningPorts(process.pid);
    const { faults } = await start();
    const refs = runningIn(runDir);
    expect(refs.map(({ name }) => name).sort()).toEqual(['guardian', ...NODES]);
    const proxies = listeningPorts(process.pid).filter((port) => !earlier.includes(port));
    const ports = [...NODES.flatMap((node) => listeningPorts(pidOf(node))), ...proxies];
    // One for each node, and one for each ordered pair.
    expect(ports.length).toBe(3 + 6);
    await faults.process.pause!(['n1']);
    await Promise.all([cluster!.close(), cluster!.close()]);
    expect(refs.filter(isAlive)).toEqual([]);
    expect(await Promise.all(ports.map(canConnect))).toEqual(ports.map(() => false));
    expect(existsSync(join(runDir, 'running.json'))).toBe(false);
  });

  test('a node that dies on startup is named, with the reason', async () => {
    process.env.ECHO_BROKEN_NODE = 'n2';
    try {
      cluster = (await local.start(spec())) as RealCluster;
      await expect(cluster.ready()).rejects.toMatchObject({
        code: 'node-died',
        message: 'node n2 ended while it was starting (exit code 1); it crashed: told to break',
      });
    } finally {
      delete process.env.ECHO_BROKEN_NODE;
    }
  });

  linuxTest(
    'an unloadable target, a port in use and an unwritable directory each give a clear error',
    async () => {
      const missing = startLocal({ ...spec(), targetPath: join(runDir, 'none.mjs') });
      await expect(missing).rejects.toThrow(/^the module .*none\.mjs could not be loaded/);
      await start();
      const [taken] = listeningPorts(pidOf('n1'));
      const second = await startLocal(
        { ...spec(), runDir: join(runDir, 'second'), nodes: ['n1'] },
        { basePort: taken! },
      );
      await expect(second.ready()).rejects.toMatchObject({ code: 'port-in-use' });
      await second.close();
      writeFileSync(join(runDir, 'file'), '');
      const blocked = local.start({ ...spec(), runDir: join(runDir, 'file', 'run') }) as Promise<unknown>;
      await expect(blocked).rejects.toMatchObject({ code: 'cannot-write' });
    },
  );

  linuxTest('without a run directory it uses a temporary one, and removes it', async () => {
    cluster = await startLocal({ ...spec(), runDir: '' });
    await cluster.ready();
    expect((await invoke(clientOf('n1'), 'add')).count).toBe(1);
    const { pid } = JSON.parse(logs[0]!.text) as { pid: number };
    const directory = readlinkSync(`/proc/${pid}/cwd`);
    expect(directory).toMatch(/data.n\d$/);
    await cluster.close();
    expect(existsSync(directory)).toBe(false);
  });
});

describe('when the control process is killed', () => {
  const SCRIPT = `
    const { default: local } = await import(process.env.LOCAL);
    const { default: echo } = await import(process.env.ECHO);
    const { bundleWhole: bundle } = await import(process.env.MODULE);
    const cluster = await local.start({ target: { ...echo, kind: 'env' }, targetPath: process.env.ECHO_PATH,
      workload: 'echo', nodes: ['n1', 'n2', 'n3'], concurrency: 3, seed: 1, needs: [], bundle,
      runDir: process.env.RUN_DIR, onLog: () => {} });
    await cluster.ready();
    await cluster.faults.process.pause(['n2']);
    console.log('paused');
  `;

  /** A separate control process with three nodes, one of them paused. */
  async function startControl(): Promise<{ ref: ProcessRef; kill: () => boolean }> {
    const compiled = new URL('./deployments/local.js', pathToFileURL(HOST_PATH)).href;
    const catalog = new URL('./catalog/module.js', pathToFileURL(HOST_PATH)).href;
    const env = {
      MODULE: catalog,
      LOCAL: compiled,
      ECHO: pathToFileURL(ECHO).href,
      ECHO_PATH: ECHO,
      RUN_DIR: runDir,
    };
    const child = spawn(process.execPath, ['--input-type=module', '-e', SCRIPT], {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let output = '';
    child.stdout.on('data', (text) => {
      output += text;
    });
    await until(() => output.includes('paused'));
    return { ref: refOf(child.pid!)!, kill: () => child.kill('SIGKILL') };
  }

  test('the watchdog kills all nodes, including paused ones, and then exits', async () => {
    const control = await startControl();
    const refs = runningIn(runDir);
    expect(refs.filter(isAlive).length).toBe(4);
    expect(healLeftovers(runDir)).toEqual([expect.stringContaining('still going on')]);
    control.kill();
    await until(() => !isAlive(control.ref) && refs.every((ref) => !isAlive(ref)));
    expect(healLeftovers(runDir)).toEqual([]);
    expect(existsSync(join(runDir, 'running.json'))).toBe(false);
  });

  test('after the watchdog, heal kills the remaining nodes', async () => {
    const control = await startControl();
    const refs = runningIn(runDir);
    process.kill(refs.find(({ name }) => name === 'guardian')!.pid, 'SIGKILL');
    control.kill();
    // Running nodes exit when their standard input closes; a stopped one cannot.
    const paused = refs.find(({ name }) => name === 'n2')!;
    await until(() => !isAlive(control.ref) && refs.every((ref) => ref === paused || !isAlive(ref)));
    expect(isAlive(paused)).toBe(true);
    expect(healLeftovers(runDir)).toEqual([expect.stringMatching(/^killed n2 \(process \d+\)/)]);
    await until(() => !isAlive(paused));
    expect(healLeftovers(runDir)).toEqual([]);
  });
});

test('reports when it is unavailable', () => {
  expect(local.available()).toEqual({ available: true });
});
