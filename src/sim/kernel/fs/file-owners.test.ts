import { describe, expect, it } from 'vitest';
import { KeyedRandom } from '../../../core/random.ts';
import { drawConditions } from '../../conditions.ts';
import { SimWorld } from '../../world.ts';
import { Errno } from '../errno.ts';
import { Kernel } from '../kernel.ts';
import { DescriptorCalls, OPEN_FLAGS } from './descriptor-calls.ts';
import { PathCalls } from './path-calls.ts';

const { O_CREAT, O_TRUNC, O_WRONLY } = OPEN_FLAGS;
const HOST = {
  entry: (path) =>
    ({ '/var': { type: 'directory' }, '/var/conf': { type: 'file', size: 4, isExecutable: false } })[path],
  names: (directory) => (directory === '/var' ? ['conf'] : []),
  content: () => Buffer.from('host'),
  realPath: (path) => path,
};

/** By default a power failure loses all that it may. */
function cluster({ seed = 1, loseAllRatio = 1, isPrivate = false, isJournaled = false } = {}) {
  const conditions = { ...drawConditions(seed), loseAllRatio };
  const world = new SimWorld({ seed, nodes: ['n1', 'n2'], conditions });
  const kernel = new Kernel(world, HOST);
  const [n1, n2] = world.nodes.map((id) => {
    const machine = world.machine(id);
    machine.storage.isJournaled = isJournaled;
    if (isPrivate) kernel.files.addPrivateRoot(machine);
    return programOn(kernel, machine);
  });
  return { n1, n2, client: programOn(kernel, world.addClient('c', 'c')) };
}

function programOn(kernel, machine) {
  const { world } = kernel;
  const program = {
    machine,
    boot() {
      const vfs = kernel.vfsOf(kernel.spawn(world.spawn(machine), { wallMs: () => 0 }, '/'));
      return Object.assign(program, { paths: new PathCalls(vfs), calls: new DescriptorCalls(vfs) });
    },
    reboot(how = 'crash') {
      world[how](machine);
      return program.boot();
    },
    write(path, text) {
      const fd = program.calls.open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o644);
      program.calls.write(fd, Buffer.from(text), null);
      return fd;
    },
    read(path) {
      const [fd, bytes] = [program.calls.open(path, 0, 0), Buffer.alloc(100)];
      return fd instanceof Errno ? fd.code : bytes.toString('utf8', 0, program.calls.read(fd, bytes, null));
    },
    sync: (path) => program.calls.startSync(program.calls.open(path, 0, 0), 'fsync').complete(),
  };
  return program.boot();
}

describe('a file outside the data directory that one node writes', () => {
  it('survives a kill, and a power failure only as far as it is synced', () => {
    const { n1 } = cluster();
    n1.write('/var/a', 'synced');
    for (const path of ['/var/a', '/var']) n1.sync(path);
    n1.write('/var/a', 'changed');
    n1.write('/var/conf', 'changed');
    n1.write('/tmp/b', 'new');
    const all = () => ['/var/a', '/var/conf', '/tmp/b'].map(n1.read);
    n1.reboot('kill');
    expect(all()).toEqual(['changed', 'changed', 'new']);
    n1.reboot();
    expect(all()).toEqual(['synced', 'host', 'ENOENT']);
  });

  it('is hit by the faults of that node alone, also if a client has read it', () => {
    const { n1, n2, client } = cluster();
    const fds = [n1.write('/var/1', 'one'), n2.write('/var/2', 'two')];
    client.read('/var/1');
    n1.machine.storage.isFull = true;
    const results = [n1, n2].map(({ calls }, i) => calls.write(fds[i], Buffer.from('x'), 1 << 20));
    expect(results).toEqual([new Errno('ENOSPC'), 1]);
    n1.reboot();
    expect([n1.read('/var/1'), n2.read('/var/2').slice(0, 3)]).toEqual(['', 'two']);
  });

  it('is lost with the disk, which uncovers the real file and spares what others use', () => {
    const { n1, n2 } = cluster();
    for (const path of ['/var/app', '/var/app/1']) n1.paths.mkdir(path, 0o755);
    for (const path of ['/var/app/1/db', '/var/conf']) n1.write(path, 'one');
    n2.write('/var/app/db', 'two');
    expect(n1.machine.storage.wipe()).toBe(2);
    expect(n1.paths.list('/var/app').map(({ name }) => name)).toEqual(['db']);
    expect(n1.read('/var/conf')).toBe('host');
  });

  it("is not hit if it is Python's bytecode", () => {
    const { n1 } = cluster();
    n1.paths.mkdir('/var/__pycache__', 0o755);
    n1.write('/var/__pycache__/a.pyc', 'code');
    expect(n1.reboot().read('/var/__pycache__/a.pyc')).toBe('code');
  });
});

describe('a file that several nodes use', () => {
  it('loses nothing, not even through a descriptor from before, or when it is replaced', () => {
    const { n1, n2 } = cluster();
    const fd = n1.write('/tmp/f', 'a');
    n2.read('/tmp/f');
    n1.calls.write(fd, Buffer.from('b'), null);
    expect(n1.reboot().read('/tmp/f')).toBe('ab');
    n1.write('/tmp/next', 'c');
    n1.paths.rename('/tmp/next', '/tmp/f');
    expect(n1.reboot().read('/tmp/f')).toBe('c');
  });

  it('stays on the disk of its writer if another node only examines it', () => {
    const { n1, n2 } = cluster();
    const fd = n1.write('/tmp/f', 'seen');
    expect(n2.paths.stat('/tmp/f', true).size).toBe(4);
    n1.calls.write(fd, Buffer.from(' and unseen'), null);
    expect(n1.reboot().read('/tmp/f')).toBe('seen');
  });

  it.each([false, true])('never loses what the other node has seen or done (journal: %s)', (isJournaled) => {
    const paths = ['/tmp/a', '/tmp/b', '/tmp/d/a', '/tmp/d/b', '/var/conf'];
    for (let seed = 0; seed < 100; seed++) {
      const { n1, n2 } = cluster({ seed, isJournaled, loseAllRatio: 0.5 });
      const random = new KeyedRandom(seed, 'calls').at(0);
      for (let step = 0; step < 12; step++) {
        const [node, path, other] = [random.pick([n1, n2]), random.pick(paths), random.pick(paths)];
        random.pick([
          () => node.write(path, `${step}`),
          () => node.paths.rename(path, other),
          () => node.paths.link(path, other),
          () => node.paths.unlink(path),
          () => node.paths.mkdir('/tmp/d', 0o755),
          () => node.paths.rmdir('/tmp/d'),
        ])();
      }
      const looked = paths.filter(() => random.chance(0.5));
      const seen = looked.map(n2.read);
      n1.reboot();
      expect(looked.map(n2.read), `seed ${seed}`).toEqual(seen);
    }
  });
});

it('gives nodes with private roots their own files at one path, which faults reach', () => {
  const { n1, n2, client } = cluster({ isPrivate: true });
  n1.write('/var/conf', 'one');
  n2.write('/var/conf', 'two');
  n1.write('/data/n1/f', 'data');
  expect([n1, n2, client].map((each) => each.read('/var/conf'))).toEqual(['one', 'two', 'host']);
  expect([n1, n2, client].map((each) => each.read('/data/n1/f'))).toEqual(['data', 'ENOENT', 'data']);
  n1.reboot();
  expect([n1, n2].map((each) => each.read('/var/conf'))).toEqual(['host', 'two']);
});

it('keeps /dev/shm for each node until its power fails', () => {
  const { n1, n2 } = cluster();
  n1.write('/dev/shm/f', 'one');
  expect([n2.read('/dev/shm/f'), n1.reboot('kill').read('/dev/shm/f')]).toEqual(['ENOENT', 'one']);
  expect(n1.reboot().read('/dev/shm/f')).toBe('ENOENT');
});
