import { expect, it } from 'vitest';
import { pretendInstalled } from '../../../test/setup/pretended-host.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import { DescriptorCalls } from '../../sim/kernel/fs/descriptor-calls.ts';
import { Kernel } from '../../sim/kernel/kernel.ts';
import { StreamSocket } from '../../sim/kernel/net/stream-socket.ts';
import { SimWorld } from '../../sim/world.ts';
import { Launchers, loadRuntimes, NATIVE, runtimeFor } from './runtimes.ts';
import { SimServer } from './server.ts';
import { SimTime } from './time.ts';

pretendInstalled('npm', 'sh', 'sleep');

/** `serve FILE` sends the file to each client. It is written in system calls, as a native program is. */
const SERVE = {
  accepts: ([program]) => program === 'serve',
  load: async () => (kernel) => ({
    run(process, [, file], { cwd }) {
      const task = kernel.spawn(process, {}, cwd);
      const calls = new DescriptorCalls(kernel.vfsOf(task));
      const listener = new StreamSocket(kernel.network.stackOf(process.machine));
      task.descriptors.install(listener);
      listener.listen({ address: '0.0.0.0', port: 80 });
      const respond = () => {
        const [client, input] = [task.descriptors.install(listener.accept()), calls.open(file, 0, 0)];
        const bytes = new Uint8Array(100);
        calls.write(client, bytes.subarray(0, calls.read(input, bytes, null)), null);
        for (const fd of [input, client]) calls.close(fd);
      };
      listener.watch(() => kernel.world.callLater(process, 0, respond));
      return {};
    },
  }),
};

const FILES = {
  'prepare.cjs': "require('node:fs').writeFileSync('greeting', 'hello')",
  'client.cjs': `
    const fs = require('node:fs');
    const open = () => fs.openSync('greeting');
    const before = open();
    const socket = require('node:net').connect(80, 'n1', () => console.log('descriptors', before, open()));
    socket.on('data', (data) => process.stdout.write(data)).on('end', () => console.log('!'));`,
};

it('runs each command of a server on the first runtime that accepts it, all on one kernel', async () => {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const kernel = new Kernel(world, REAL_DISK);
  const launcher = new Launchers(kernel, await loadRuntimes([SERVE, NODE_RUNTIME]));
  const lines = [];
  const command = {
    files: FILES,
    prepare: [['node', 'prepare.cjs']],
    run: ['serve', 'greeting'],
    beside: [['node', 'client.cjs']],
  };
  const events = { onLog: (text) => lines.push(text), onExit() {} };
  new SimServer({ world, launcher, projects: [] }, 'n1', () => command, events).boot();
  await new SimTime(world, launcher.of(NODE_RUNTIME).turns).runUntil(() => world.exits.length > 0);
  kernel.close();
  expect(lines).toEqual(['descriptors 17 19', 'hello!']);
});

it('ends the run with an internal error if an invariant fails, even in a program that catches it', async () => {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const kernel = new Kernel(world, REAL_DISK);
  const launcher = new Launchers(kernel, await loadRuntimes([NODE_RUNTIME]));
  const script = "try { require('node:fs').mkdirSync('d'); } catch { console.log('caught'); }";
  const lines = [];
  const events = { onLog: (text) => lines.push(text), onExit() {} };
  world.observers.push({
    afterTurn() {},
    onHappening: (_, { kind }) => kind === 'file' && kernel.releaseId(1),
  });
  const command = { files: { 'main.cjs': script }, run: ['node', 'main.cjs'] };
  new SimServer({ world, launcher, projects: [] }, 'n1', () => command, events).boot();
  const run = new SimTime(world, launcher.of(NODE_RUNTIME).turns).runUntil(() => world.exits.length > 0);
  await expect(run).rejects.toMatchObject({
    code: 'internal',
    message: expect.stringContaining('an id is released once'),
  });
  kernel.close();
  expect([lines, world.exits]).toEqual([['caught'], []]);
});

it('leaves a command that no other runtime accepts to Node, which says why it cannot run it', () => {
  const whyNot = (words, hasAllFiles) =>
    runtimeFor(words, { environment: {}, cwd: '/data/n1' }).whyNot(words, {
      environment: {},
      cwd: '/data/n1',
      projects: [],
      hostname: 'n1',
      hasAllFiles,
    })?.reason;
  expect(whyNot(['serve', 'x'], false)).toBe(
    'its command is "serve", not "node SCRIPT" or an installed native program',
  );
  expect(whyNot(['/no/such/store'], false)).toBe('there is no program /no/such/store');
  expect(whyNot(['./store'], false)).toMatch(/^there is no program \.\/store in the node's data directory/);
  expect(whyNot(['/etc/passwd'], false)).toBe('/etc/passwd is not executable');
  expect(whyNot(['sh', 'start.sh'], true)).toBe('there is no script start.sh');
  expect(whyNot(['sh', 'start.sh'], false)).toBe(undefined);
});

it.each([
  ['native', '# Starts a node.\necho 1 > pid\nexec sleep 9'],
  ['Node', 'mkdir -p data'],
  ['Node', 'sleep $(echo 1)\nexec node server.js'],
  ['Node', '. ./rest.sh'],
])('chooses the %s runtime for a script in files: %j', (expected, text) => {
  const files = { 'start.sh': text, 'rest.sh': 'exec node server.js' };
  const context = { environment: { PATH: '/usr/bin:/bin' }, cwd: '/data/n1', files };
  expect(runtimeFor(['sh', '-e', './start.sh'], context)).toBe(expected === 'Node' ? NODE_RUNTIME : NATIVE);
});

it.each([
  ['native', ['sleep', '9']],
  ['native', ['sleep', '--node', 'node']],
  ['native', ['sh', '-c', 'exec sleep $(echo 9)']],
  ['native', ['node', 'server.js'], 'native'],
  ['Node', ['node', 'server.js']],
  ['Node', ['npm', 'start']],
  ['Node', ['sh', '-c', 'mkdir -p data']],
  ['Node', ['sh', '-c', 'sleep $(echo 1) && node server.js']],
  ['Node', ['no-such-program']],
])('chooses the %s runtime for %j', (expected, words, runtime = undefined) => {
  const context = { environment: { PATH: '/usr/bin:/bin' }, cwd: '/data/n1', runtime };
  expect(runtimeFor(words, context)).toBe(expected === 'Node' ? NODE_RUNTIME : NATIVE);
});
