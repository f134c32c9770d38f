/** Sequences of system calls, made as a runtime other than Node's would make them. */
import { describe, expect, it } from 'vitest';
import { SimWorld } from '../world.ts';
import { Description } from './descriptors.ts';
import { Errno } from './errno.ts';
import { DescriptorCalls, OPEN_FLAGS } from './fs/descriptor-calls.ts';
import { PathCalls } from './fs/path-calls.ts';
import { TaskEndedError } from './fs/vfs.ts';
import { Kernel } from './kernel.ts';
import { DatagramSocket } from './net/datagram-socket.ts';
import { StreamSocket } from './net/stream-socket.ts';
import { shellStatus } from './signals.ts';

const SERVER = { address: '10.0.0.2', port: 80 };
const EAGAIN = new Errno('EAGAIN');
const bytes = (text) => new TextEncoder().encode(text);

const { O_CREAT, O_RDWR } = OPEN_FLAGS;
const LOWER_ENTRIES = {
  '/etc': { type: 'directory' },
  '/etc/motd': { type: 'file', size: 5, isExecutable: false },
  '/etc/unreadable': { type: 'file', size: 1, isExecutable: false },
};
const LOWER = {
  entry: (path) => LOWER_ENTRIES[path],
  names: (directory) => (directory === '/etc' ? ['motd', 'unreadable'] : []),
  content: (file) => (file === '/etc/motd' ? bytes('hello') : undefined),
  realPath: (path) => path,
};

/** Two machines with one task each. */
function boot() {
  const world = new SimWorld({ seed: 1, nodes: ['n1', 'n2'] });
  const kernel = new Kernel(world, LOWER);
  const signals = [];
  const spawn = (node, actions = {}) => {
    const machine = world.machine(node);
    const program = {
      wallMs: () => 7,
      actionOf: (signal) => actions[signal],
      onSignal: (signal, action) => signals.push(`${signal} ${action}`),
    };
    return kernel.spawn(machine.process ?? world.spawn(machine), program, `/data/${node}`);
  };
  const open = (task, Socket = StreamSocket, family = 'IPv4') => {
    const socket = new Socket(kernel.network.stackOf(task.process.machine), family);
    return [socket, task.descriptors.install(socket)];
  };
  const settle = () => {
    while (world.step());
  };
  return { world, kernel, signals, spawn, open, settle, a: spawn('n1'), b: spawn('n2') };
}

function connected() {
  const system = boot();
  const [listener] = system.open(system.b);
  listener.listen(SERVER);
  const [client, clientFd] = system.open(system.a);
  client.connect(SERVER);
  system.settle();
  const server = listener.accept();
  system.b.descriptors.install(server);
  return { ...system, listener, client, clientFd, server };
}

function readText(description) {
  const target = new Uint8Array(100);
  const count = description.read(target);
  return count instanceof Errno ? count.code : new TextDecoder().decode(target.subarray(0, count));
}

describe('descriptors', () => {
  it('are the lowest free numbers, whatever they refer to', () => {
    const { a, open } = boot();
    const first = open(a)[1];
    expect([open(a, DatagramSocket)[1], a.descriptors.dup(first)]).toEqual([first + 1, first + 2]);
    a.descriptors.close(first + 1);
    a.descriptors.close(first);
    const again = [1, 2, 3].map(() => a.descriptors.install(new Description()));
    expect(again).toEqual([first, first + 1, first + 3]);
    expect([a.descriptors.close(99), a.descriptors.dup(99)]).toEqual(Array(2).fill(new Errno('EBADF')));
  });

  it('keep a connection open until the last of them is closed, in any task', () => {
    const { a, spawn, settle, client, clientFd, server } = connected();
    const copy = a.descriptors.dup(clientFd);
    const child = spawn('n1');
    child.descriptors.install(client);
    a.descriptors.close(clientFd);
    expect(a.descriptors.get(copy).write(bytes('still open'))).toBe(10);
    a.end('exit');
    settle();
    expect([readText(server), readText(server)]).toEqual(['still open', 'EAGAIN']);
    child.end('exit');
    settle();
    expect(readText(server)).toBe('');
  });
});

describe('stream sockets', () => {
  it('return EAGAIN until the handshake is complete', () => {
    const { a, b, open, settle } = boot();
    const [[listener], [client]] = [open(b), open(a)];
    expect([listener.accept(), readText(client)]).toEqual([new Errno('EINVAL'), 'ENOTCONN']);
    expect(listener.listen(SERVER)).toEqual(SERVER);
    expect(open(b)[0].listen({ address: '0.0.0.0', port: 80 })).toEqual(new Errno('EADDRINUSE'));
    expect([client.connect(SERVER), client.connect(SERVER)]).toEqual([undefined, new Errno('EALREADY')]);
    expect([listener.accept(), client.write(bytes('x'))]).toEqual([EAGAIN, EAGAIN]);
    expect([listener.isReadable, client.isWritable]).toEqual([false, false]);
    settle();
    expect([listener.isReadable, client.isWritable]).toEqual([true, true]);
    expect([listener.accept().remote, client.connect(SERVER)]).toEqual([client.local, new Errno('EISCONN')]);
  });

  it('report a refused connection and a missing route', () => {
    const { a, open, settle } = boot();
    const [client] = open(a);
    expect(client.connect({ address: '10.9.9.9', port: 80 })).toEqual(new Errno('EHOSTUNREACH'));
    client.connect(SERVER);
    settle();
    expect([client.isWritable, client.error]).toEqual([true, 'ECONNREFUSED']);
  });

  it('carry a large message in partial writes, for a writer that waits for room', () => {
    const { client, server, settle } = connected();
    const message = Uint8Array.from({ length: 1_000_000 }, (_, i) => i % 251);
    const counts = [];
    let sent = 0;
    const received = [];
    while (sent < message.length || server.isReadable) {
      const count = sent < message.length ? client.write(message.subarray(sent)) : EAGAIN;
      counts.push(count);
      if (count instanceof Errno) received.push(server.receive(Number.POSITIVE_INFINITY));
      else sent += count;
      settle();
    }
    expect(counts.slice(0, 4)).toEqual([262_144, 262_144, EAGAIN, 262_144]);
    expect(Buffer.concat(received).equals(message)).toBe(true);
  });

  it('call every watcher, until it is removed', () => {
    const { client, server, settle } = connected();
    const calls = [];
    const stop = server.watch(() => calls.push('first'));
    server.watch(() => calls.push('second'));
    client.write(bytes('x'));
    settle();
    stop();
    client.shutdown();
    settle();
    expect(calls).toEqual(['first', 'second', 'second']);
    expect([readText(server), readText(server)]).toEqual(['x', '']);
    expect(client.write(bytes('y'))).toEqual(new Errno('EPIPE'));
  });

  it('are closed by a kill, which frees the port and resets what was not accepted', () => {
    const { world, kernel, a, b, open, settle, client } = connected();
    const [waiting] = open(a);
    waiting.connect(SERVER);
    settle();
    world.kill(b.process.machine);
    settle();
    expect([readText(client), readText(waiting)]).toEqual(['', 'ECONNRESET']);
    expect(kernel.network.isListening(b.process.machine, 80)).toBe(false);
  });
});

describe('datagram sockets', () => {
  it('bind on the first send, and discard what a read has no room for', () => {
    const { a, b, open, settle } = boot();
    const [[client], [server]] = [open(a, DatagramSocket), open(b, DatagramSocket)];
    server.bind(SERVER);
    expect([server.receive(), client.write(bytes('x'))]).toEqual([EAGAIN, new Errno('EDESTADDRREQ')]);
    expect(client.send(new Uint8Array(65_508), SERVER)).toEqual(new Errno('EMSGSIZE'));
    client.send(bytes('ping'), SERVER);
    settle();
    server.remote = server.receive().from;
    expect(server.remote).toEqual({ address: '10.0.0.1', port: client.local.port });
    server.write(bytes('y'.repeat(150)));
    settle();
    expect([readText(client), readText(client)]).toEqual(['y'.repeat(100), 'EAGAIN']);
  });

  it('drop what exceeds the receive buffer', () => {
    const { b, open, settle } = boot();
    const [socket] = open(b, DatagramSocket);
    socket.bind(SERVER);
    for (let i = 0; i < 5; i++) socket.send(new Uint8Array(60_000), SERVER);
    settle();
    const lengths = Array.from({ length: 4 }, () => socket.receive().data?.length);
    expect(lengths).toEqual([60_000, 60_000, 60_000, undefined]);
  });
});

describe('files', () => {
  const callsOf = (kernel, task) => [
    new PathCalls(kernel.vfsOf(task)),
    new DescriptorCalls(kernel.vfsOf(task)),
  ];

  it('come from the lower layer, and are changed only in the simulator', () => {
    const { kernel, a } = boot();
    const [paths, files] = callsOf(kernel, a);
    expect(paths.stat('/etc/motd', true)).toMatchObject({ mode: 0o100644, size: 5 });
    expect(files.open('/etc/unreadable', 0, 0)).toEqual(new Errno('EACCES'));
    const fd = files.open('/etc/motd', O_RDWR, 0);
    const target = new Uint8Array(5);
    expect([files.write(fd, bytes('j'), 0), files.read(fd, target, null), target]).toEqual([
      1,
      5,
      bytes('jello'),
    ]);
    expect([paths.unlink('/etc/motd'), paths.unlink('/etc/motd')]).toEqual([undefined, new Errno('ENOENT')]);
    expect(paths.list('/etc')).toEqual([{ name: 'unreadable', type: 'file' }]);
  });

  it('share the descriptor table with sockets, and a position with their duplicates', () => {
    const { kernel, a, settle, clientFd, server } = connected();
    const [, files] = callsOf(kernel, a);
    const fd = files.open('log', O_CREAT | O_RDWR, 0o600);
    const copy = a.descriptors.dup(fd);
    expect([clientFd, fd, copy]).toEqual([3, 4, 5]);
    for (const each of [clientFd, fd, copy]) expect(files.write(each, bytes('ab'), null)).toBe(2);
    files.close(fd);
    expect([files.stat(fd), files.stat(copy).size, files.stat(copy).mtimeMs]).toEqual([
      new Errno('EBADF'),
      4,
      7,
    ]);
    const target = new Uint8Array(1);
    const results = [
      files.read(clientFd, target, null),
      files.read(clientFd, target, 0),
      files.startSync(clientFd, 'fsync'),
    ];
    expect(results.map(({ code }) => code)).toEqual(['EAGAIN', 'ESPIPE', 'EINVAL']);
    expect(files.stat(clientFd).mode).toBe(0o140777);
    files.close(clientFd);
    settle();
    expect([readText(server), readText(server)]).toEqual(['ab', '']);
  });

  it('give no result to a task that has ended', () => {
    const { kernel, a } = boot();
    const [paths] = callsOf(kernel, a);
    a.end('exit');
    expect(() => paths.mkdir('x', 0o777)).toThrow(TaskEndedError);
  });
});

describe('tasks', () => {
  it('all end with their node, and then have no process id', () => {
    const { world, kernel, spawn, a, b } = boot();
    const child = spawn('n1');
    const causes = [];
    for (const task of [a, child, b]) task.onEnd((cause) => causes.push(`${task.pid} ${cause}`));
    world.kill(a.process.machine);
    expect(causes).toEqual(['10000 kill', '10001 kill']);
    expect([kernel.task(child.pid), kernel.task(b.pid)]).toEqual([undefined, b]);
  });

  it('can catch or ignore any signal but SIGKILL', () => {
    const { spawn, signals, a } = boot();
    const task = spawn('n1', { SIGTERM: 'catch', SIGHUP: 'ignore', SIGKILL: 'catch' });
    for (const signal of ['SIGTERM', 'SIGHUP', 'SIGCHLD', 'SIGPIPE', 'SIGKILL']) task.signal(signal, a);
    expect(signals).toEqual(['SIGTERM catch', 'SIGPIPE terminate', 'SIGKILL terminate']);
  });

  it('have the exit status that a shell reports on Linux', () => {
    const statuses = ['SIGKILL', 'SIGTERM', 'SIGIOT', 'SIGSYS'].map((signal) => ({ code: null, signal }));
    expect([{ code: 3, signal: null }, ...statuses].map(shellStatus)).toEqual([3, 137, 143, 134, 159]);
  });
});
