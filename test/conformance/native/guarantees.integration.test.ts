/** What docs/reference/native-simulation.md promises of every guest. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { BadInputError } from '../../../src/core/errors.ts';
import { drawConditions } from '../../../src/sim/conditions.ts';
import { CAN_RUN_GUESTS, inWorld, Scratch, simulate, withGuests } from './guest.ts';

const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const scratch = new Scratch();
let program = '';

function startAndWait(guests, ...words) {
  const result = guests.start([program, ...words]);
  expect(guests.runUntil(() => result.stdout === 'ready\n')).toBe(true);
}

/** The real processes that run the program. */
function realGuests() {
  return fs.readdirSync('/proc').filter((name) => {
    try {
      return /^\d+$/.test(name) && fs.readlinkSync(`/proc/${name}/exe`) === fs.realpathSync(program);
    } catch {
      return false;
    }
  });
}

/** The content of a file after `fault`, which loses all that it may unless `loseAllRatio` is lower. */
function contentAfter(fault, file, words, { disk = 'ext4', seed = 1, loseAllRatio = 1 } = {}) {
  return inWorld({ disk, seed, conditions: { ...drawConditions(seed), loseAllRatio } }, (guests) => {
    startAndWait(guests, ...words);
    const machine = guests.world.machine('n1');
    guests.world[fault](machine);
    const inode = machine.storage.file(file);
    return inode && Buffer.from(inode.content()).toString();
  });
}

function pagesAfter(fault, words, options) {
  return contentAfter(fault, 'pages', ['map', ...words], options).replace(/(.).{4095}/g, '$1');
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('a guest'), () => {
  beforeAll(() => {
    program = scratch.compile('guest', fs.readFileSync(here('guarantees.c'), 'utf8'), here('programs'));
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => scratch.remove());

  it.each([
    ['unsupported', {}, 'it uses the system call msgget'],
    ['no_fallback', {}, 'it exits for lack of the system call io_uring_setup'],
    ['share_port', {}, 'it uses SO_REUSEPORT for UDP, or for listeners with different addresses'],
    ['share_udp_port', {}, 'it shares a UDP port between sockets with SO_REUSEADDR'],
    ['large_file', {}, 'it makes /tmp/large larger than 1 GiB'],
    ['spin', { FAULTLINE_HANG_TIMEOUT: '0.05' }, 'it has computed for 0.05 s without a system call'],
    ['grow', { FAULTLINE_GUEST_MEMORY: '32' }, 'it uses more than 32 MiB of memory (FAULTLINE_GUEST_MEMORY)'],
  ])('ends the run with a message and without a crash of its node: %s', (name, variables, reason) => {
    for (const [variable, value] of Object.entries(variables)) vi.stubEnv(variable, value);
    inWorld({}, (guests) => {
      const message = expect.stringContaining(`guest on node n1 cannot be simulated: ${reason}`);
      expect(() => guests.run([program, name])).toThrow(
        expect.objectContaining({ constructor: BadInputError, code: 'not-simulated', message }),
      );
      expect(guests.world.exits).toEqual([]);
    });
    expect(realGuests()).toEqual([]);
  });

  it('may raise its limit on descriptors, unless it has lowered the hard limit', () => {
    const limitAfter = (script) => simulate(['sh', '-c', `${script}; ulimit -n`]).stdout;
    expect(limitAfter('ulimit -n 65536')).toBe('65536\n');
    expect(limitAfter('ulimit -n 100; ulimit -n 65536')).toBe('100\n');
  });

  it("sees its node's interfaces, and not the host's time zone", () => {
    const { stdout } = inWorld({ nodes: ['n1', 'n2'] }, (guests) =>
      guests.run([program, 'describe_machine'], { node: 'n2' }),
    );
    expect(stdout).toBe(
      'lo 127.0.0.1\neth0 10.0.0.2\n/usr/share/zoneinfo/Etc/UTC\n1970-01-02 00:00:00 UTC\ndone\n',
    );
  });

  it("gets the values of C++'s random_device from the seed", () => {
    const values = (seed) => inWorld({ seed }, (guests) => guests.run([program, 'random_device'])).stdout;
    const first = values(1);
    expect(new Set(first.match(/^\d+$/gm)).size).toBe(3);
    expect(values(1)).toBe(first);
    expect(values(2)).not.toBe(first);
  });

  it('sees its changes to real files, which do not reach the real disk', () => {
    const directory = fs.mkdtempSync(path.join(scratch.directory, 'real-'));
    for (const name of ['written', 'mapped', 'protected', 'truncated', 'removed', 'renamed'])
      fs.writeFileSync(path.join(directory, name), 'real');
    const snapshot = () =>
      fs.readdirSync(directory).map((name) => {
        const file = path.join(directory, name);
        return [name, fs.readFileSync(file, 'utf8'), fs.statSync(file).mode];
      });
    const before = snapshot();
    const { stdout } = simulate([program, 'change_files', directory]);
    expect(stdout).toMatch(/"real"\n.*\nfakefake\n.* = 0\ndone\n$/s);
    expect(stdout.match(/^\w+(?=.*: )/gm)).toEqual(['mprotect']);
    expect(snapshot()).toEqual(before);
  });

  it('has the data that its calls transfer in the call log', () => {
    const log = path.join(scratch.directory, 'calls.log');
    vi.stubEnv('FAULTLINE_SYSCALL_LOG', log);
    simulate([program, 'transfer']);
    expect(fs.readFileSync(log, 'utf8')).toMatch(
      /writev\(4, "fresh", 2, .*\n.*writev = 5\n.*read\(3, 0x\w+, 100, .*\n.*read = 5 "fresh"\n.*access\("some\/path", /,
    );
  });

  it.each([
    [{ isFull: true }, 'No space left on device'],
    [{ errors: { call: 'write', errorRatio: 1 } }, 'Input/output error'],
    [{ errors: { call: 'fsync', errorRatio: 1 } }, 'Input/output error'],
  ])('gets the error of a disk with %j from Linux AIO', (fault, message) => {
    inWorld({}, (guests) => {
      Object.assign(guests.world.machine('n1').storage, fault);
      expect(guests.run([program, 'aio_failure']).stdout).toBe(`${message}\ndone\n`);
    });
  });

  it.each([
    ['kill', '5 4'],
    ['crash', '-1 -1'],
  ])('finds, after a %s, its semaphores at %s', (fault, values) => {
    inWorld({}, (guests) => {
      startAndWait(guests, 'take_semaphores');
      guests.world[fault](guests.world.machine('n1'));
      expect(guests.run([program, 'show_semaphores']).stdout).toBe(`${values}\ndone\n`);
    });
  });

  it('cannot connect to a real listener', async () => {
    const server = net.createServer().listen(0, '127.0.0.1');
    onTestFinished(() => server.close());
    await once(server, 'listening');
    const { port } = server.address();
    expect(simulate([program, 'connect', `${port}`]).stdout).toBe('connect: Connection refused\ndone\n');
    // Connections are accepted in order, so one of the guest would come first.
    const client = net.connect(port, '127.0.0.1');
    const [[first]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    expect(first.remotePort).toBe(client.localPort);
    for (const socket of [first, client]) socket.destroy();
  });

  it('is gone, with its descendants, when the world has closed', () => {
    const pids = inWorld({}, (guests) => {
      startAndWait(guests, 'family');
      return realGuests();
    });
    expect(pids).toHaveLength(3);
    expect(pids.filter((pid) => fs.existsSync(`/proc/${pid}`))).toEqual([]);
  });

  it('is gone, with its descendants, when the tracing process has been killed', async () => {
    const built = (name) => JSON.stringify(new URL(`../../../dist/src/${name}.js`, import.meta.url));
    const script = `
      import { NativeRuntime } from ${built('runtimes/native/runtime')};
      import { REAL_DISK } from ${built('runtimes/real-disk')};
      import { Kernel } from ${built('sim/kernel/kernel')};
      import { SimWorld } from ${built('sim/world')};
      const world = new SimWorld({ seed: 1, nodes: ['n1'] });
      const runtime = new NativeRuntime(new Kernel(world, REAL_DISK));
      const options = { environment: {}, cwd: '/data/n1', onStdout() {} };
      runtime.run(world.spawn(world.machine('n1')), [process.argv[1], 'family'], options);
      while (world.step());
      process.stdin.resume();
      console.log('ready');`;
    const tracer = spawn(process.execPath, ['--input-type=module', '-e', script, program]);
    onTestFinished(() => void tracer.kill('SIGKILL'));
    await once(tracer.stdout, 'readable');
    expect(realGuests()).toHaveLength(3);
    tracer.kill('SIGKILL');
    await expect.poll(realGuests, { timeout: 60_000 }).toEqual([]);
  });

  it('leaves no descriptor or child in the tracing process, however its world ends', () => {
    const countAfterWorlds = (count) => {
      for (let seed = 0; seed < count; seed++)
        inWorld({ seed }, (guests) => {
          startAndWait(guests, 'family');
          if (seed % 3 > 0) guests.world[seed % 3 === 1 ? 'kill' : 'crash'](guests.world.machine('n1'));
        });
      const children = fs.readFileSync('/proc/thread-self/children', 'utf8').match(/\d+/g) ?? [];
      return { descriptors: fs.readdirSync('/proc/self/fd').length, children };
    };
    const before = countAfterWorlds(1);
    const after = countAfterWorlds(15);
    expect(after.descriptors).toBeLessThanOrEqual(before.descriptors);
    expect(before.children).toEqual(expect.arrayContaining(after.children));
  });

  it('has a schedule, random bytes and a trace hash that depend only on the seed', () => {
    const [first, again, other] = [1, 1, 2].map((seed) =>
      inWorld({ seed }, (guests) => [
        ...guests.run([program, 'race']).stdout.split('\n', 2),
        guests.world.trace.hash,
      ]),
    );
    expect(first[0]).toMatch(/^[ab]{60}$/);
    expect(again).toEqual(first);
    expect(other.filter((each) => first.includes(each))).toEqual([]);
  });

  it.each([
    ['crash', [], '----'],
    ['crash', ['MS_ASYNC'], '----'],
    ['crash', ['MS_SYNC'], 'xxxx'],
    ['kill', [], 'xxxx'],
  ])('has, after a %s and msync %j, the mapped pages %s', (fault, words, pages) => {
    expect(pagesAfter(fault, words)).toBe(pages);
  });

  it('can lose a mapped page and keep a later one', () => {
    const outcomes = [1, 2, 3, 4, 5, 6].map((seed) => pagesAfter('crash', [], { seed, loseAllRatio: 0 }));
    expect(outcomes).toContainEqual(expect.stringContaining('-x'));
  });

  it.each([
    ['sync_file', { ext4: 'new', posix: undefined }],
    ['aio_write', { ext4: '', posix: '' }],
    ['aio_dsync', { ext4: 'new', posix: 'new' }],
    ['aio_fdsync', { ext4: 'new', posix: 'new' }],
    ['sync_both', { ext4: 'new', posix: 'new' }],
    ['sync_directory', { ext4: '', posix: '' }],
    ['rewrite', { ext4: 'new', posix: 'old' }],
    ['rewrite_without_sync', { ext4: 'old', posix: 'old' }],
    ['sync_other', { ext4: '', posix: undefined }],
    ['replace', { ext4: 'new', posix: '' }],
    ['replace_and_commit_at_once', { ext4: '\0\0\0', posix: '' }],
    ['replace_with_preallocated', { ext4: '\0\0\0', posix: '' }],
    ['replace_with_recycled', { ext4: 'xxx', posix: 'xxx' }],
    ['sync_overwrite_of_other', { ext4: 'old', posix: 'old' }],
    ['sync_new_block_of_other', { ext4: 'new', posix: 'old' }],
    ['exchange_and_sync', { ext4: 'new', posix: 'new' }],
    ['exchange_without_directory_sync', { ext4: 'old', posix: 'old' }],
    ['exchange_without_file_sync', { ext4: '', posix: '' }],
    ['link_unnamed_after_fsync', { ext4: 'new', posix: 'new' }],
    ['link_unnamed_after_sync', { ext4: 'new', posix: 'new' }],
    ['link_unnamed_without_file_sync', { ext4: '', posix: '' }],
    ['link_unnamed_without_directory_sync', { ext4: undefined, posix: undefined }],
    ['zero_range', { ext4: 'o\0\0\0', posix: 'o\0\0\0' }],
    ['never_sync', { ext4: 'new', posix: undefined }],
  ])('has, after %s and a power failure, the content %j', (name, expected) => {
    const [ext4, posix] = ['ext4', 'posix'].map((disk) => contentAfter('crash', 'a', [name], { disk }));
    expect({ ext4, posix }).toEqual(expected);
  });

  it('has each refusal recorded with its flag, and none for an error that Linux gives too', () => {
    inWorld({}, (guests) => {
      guests.run([program, 'refusals']);
      const refusals = guests.runtime.refusalsOf(guests.world.machine('n1'));
      expect(refusals.filter(({ kind }) => kind === 'call').map(({ name }) => name)).toEqual([
        'renameat2 with RENAME_WHITEOUT (EINVAL)',
        'fallocate with FALLOC_FL_PUNCH_HOLE (ENOTSUP)',
        'ioctl with request 0x80086601 (ENOTTY)',
        'fcntl with F_GET_SEALS (EINVAL)',
        'prctl with option 40 (EINVAL)',
        'socket with type 5 (EPROTONOSUPPORT)',
        'rename between file systems (EXDEV)',
        'unshare (EPERM)',
      ]);
    });
  });

  it('syncs only the pages of a write with O_DSYNC', () => {
    expect(contentAfter('crash', 'a', ['dsync_of_other_page']).replaceAll('\0', '')).toBe('old1');
  });

  it('gets a failed writeback from syncfs once, and cannot repair it with sync', () => {
    inWorld({}, (guests) => {
      const { world } = guests;
      const machine = world.machine('n1');
      const result = guests.start([program, 'sync_disk_after_error']);
      guests.runUntil(() => world.nowNs > 1e9);
      machine.storage.errors = { call: 'fsync', errorRatio: 1 };
      guests.runUntil(() => machine.storage.failedCalls > 0);
      machine.storage.errors = null;
      guests.runUntil(() => result.stdout === 'ready\n');
      world.crash(machine);
      const content = Buffer.from(machine.storage.file('a').content()).toString();
      expect([result.stderr, content]).toEqual(['-1 -1 0', 'old']);
    });
  });

  it.each(['sync-file', 'sync-folder'])('reaches the crash point %s in sync', (before) => {
    inWorld({}, (guests) => {
      const machine = guests.world.machine('n1');
      machine.storage.crashPoint = { before, occurrence: 1 };
      guests.start([program, 'rewrite_without_sync']);
      guests.runUntil(() => machine.power === 'off');
      expect(machine.storage.crashedBefore).toBe(`${before} .`);
    });
  });

  it.each([false, true])('can write to reserved space on a full disk; copy on write: %s', (isCopyOnWrite) => {
    inWorld({}, (guests) => {
      const { storage } = guests.world.machine('n1');
      const result = guests.start([program, 'write_reserved']);
      guests.runUntil(() => storage.file('a')?.reservedEnd > 0);
      Object.assign(storage, { isFull: true, isCopyOnWrite });
      guests.runUntil(() => result.stdout === 'ready\n');
      expect(result.stderr).toBe('1 -1');
    });
  });

  it.each(['race_after_unlock', 'race_after_close'])('loses some of 400 updates in %s', (name) => {
    const [count, again] = [1, 2].map(() => Number.parseInt(simulate([program, name]).stdout, 10));
    expect(count).toBeLessThan(400);
    expect(count).toBeGreaterThan(350);
    expect(again).toBe(count);
  });

  it('yields in a spin loop at the same point in every run, and never in a computation', () => {
    const [first, again] = [1, 2].map(() => simulate([program, 'spin_in_turns']).stdout);
    const [spunNs, computedNs, trap] = first.split(/\s/).map(Number);
    expect(again).toBe(first);
    expect(spunNs).toBeGreaterThan(100_000);
    expect(computedNs).toBeLessThan(1000);
    expect(trap).toBe(5);
  });

  it('cannot sync through an O_PATH descriptor', () => {
    expect(simulate([program, 'sync_path_only']).stdout).toBe('1 1\ndone\n');
  });

  it('lists a directory in an order that depends on the seed', () => {
    const [first, again, other] = [1, 1, 2].map(
      (seed) => simulate([program, 'list'], { seed }).stdout.split('\n')[0],
    );
    expect([again, [...first].sort().join('')]).toEqual([first, 'abcdefghij']);
    expect(new Set([first, other, 'abcdefghij']).size).toBe(3);
  });
});
