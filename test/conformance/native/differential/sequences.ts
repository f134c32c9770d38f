/**
 * Generates the sequences of calls that `interpreter.c` runs. A call names a descriptor by its slot. The
 * generator does not know the results, so many calls fail, and their errors are compared too.
 */
import { KeyedRandom, type Random } from '../../../../src/core/random.ts';

const STEPS = 30;
const SIZES = [0, 1, 3, 8, 8, 20, 300, 5000];
const OFFSETS = [-1, 0, 0, 2, 10, 600, 5000];
const HOSTS = ['127.0.0.1', '127.0.0.1', '0.0.0.0', '127.0.0.2'];
const SOCKET_PATHS = ['./s', './s', './t'];
const NAMES = ['a', 'a', 'a', 'b', 'b', 'd', 'd', 'e', 'l', 'd/a', 'd/a', 'd/e', 'l/a', 'e/a'];
const ODD_PATHS = ['a/', 'b/', 'd/', 'e/', 'l/', 'a/x', 'd/.', 'd/../a', 'a/../b', 'a/.', 'd//a', 'd/e/'];

type Step = readonly [weight: number, add: () => unknown];

class Sequence {
  readonly calls: string[] = [];
  /** The slots that calls choose from. */
  readonly slots: number[] = [];
  sizes: readonly number[] = SIZES;
  readonly #random: Random;
  #slotCount = 0;

  constructor(seed: number) {
    this.#random = new KeyedRandom(seed, 'calls');
  }

  pick<T>(...choices: readonly T[]): T {
    return this.#random.pick(choices);
  }

  /** Each flag is included with this probability. */
  flags(ratio: number, ...names: readonly string[]): string {
    return names.filter(() => this.#random.chance(ratio)).join('|') || '0';
  }

  add(...words: readonly (string | number)[]): void {
    this.calls.push(words.join(' '));
  }

  newSlot(list: number[] = this.slots): number {
    list.push(this.#slotCount);
    return this.#slotCount++;
  }

  /** Newer slots are more likely to be open, and are chosen more often. */
  get slot(): number {
    return this.pick(...this.slots, ...this.slots.slice(-2), ...this.slots.slice(-2));
  }

  get size(): number {
    return this.pick(...this.sizes);
  }

  get path(): string {
    return this.pick(...(this.#random.chance(0.15) ? ODD_PATHS : NAMES));
  }

  run(steps: readonly Step[]): void {
    const weighted = steps.flatMap(([weight, add]) => Array<Step[1]>(weight).fill(add));
    for (let i = 0; i < STEPS; i++) this.pick(...weighted)();
  }
}

function descriptorSteps(s: Sequence): Step[] {
  return [
    [4, () => s.add('read', s.slot, s.size)],
    [5, () => s.add('write', s.slot, s.size)],
    [3, () => s.add('close', s.slot)],
    [1, () => s.add('dup', s.slot, s.newSlot())],
    [1, () => s.add(s.pick('getfl', 'fstat', 'select', 'fsync'), s.slot)],
    [1, () => s.add('setfl', s.slot, s.flags(0.5, 'O_APPEND'))],
  ];
}

/** Linux gives a Unix socket an edge for output whenever its peer has read, which is a listed limit. */
function pollingSteps(s: Sequence, { hasOutputEdges = true } = {}): Step[] {
  const epolls: number[] = [];
  const [inner, outer] = [s.newSlot(epolls), s.newSlot(epolls)];
  const events = (): string => {
    const mode = s.pick('0', 'EPOLLET', 'EPOLLET', 'EPOLLONESHOT');
    const output = hasOutputEdges || mode !== 'EPOLLET' ? ['EPOLLOUT'] : [];
    return `${s.flags(0.6, 'EPOLLIN', 'EPOLLRDHUP', ...output)}|${mode}`;
  };
  const operation = (): string => `EPOLL_CTL_${s.pick('ADD', 'ADD', 'MOD', 'MOD', 'DEL')}`;
  for (const slot of epolls) s.add('epoll_create', slot);
  for (const slot of s.slots) s.add('epoll_ctl', inner, 'EPOLL_CTL_ADD', slot, events());
  s.add('epoll_ctl', outer, 'EPOLL_CTL_ADD', inner, 'EPOLLIN');
  return [
    [3, () => s.add('epoll_ctl', inner, operation(), s.slot, events())],
    [8, () => s.add('epoll_wait', inner)],
    [1, () => s.add(s.pick('epoll_wait', 'poll'), s.pick(...epolls))],
    [4, () => s.add('poll', s.slot)],
    [1, () => s.add('ioctl', s.slot, 'FIONREAD')],
  ];
}

function socketSteps(s: Sequence): Step[] {
  return [
    ...descriptorSteps(s),
    [2, () => s.add('send', s.slot, s.size, s.flags(0.5, 'MSG_NOSIGNAL'))],
    [4, () => s.add('recvmsg', s.slot, s.size, s.flags(0.25, 'MSG_PEEK', 'MSG_WAITALL', 'MSG_TRUNC'))],
    [3, () => s.add('shutdown', s.slot, s.pick('SHUT_RD', 'SHUT_WR', 'SHUT_WR', 'SHUT_RDWR'))],
    [2, () => s.add(s.pick('getsockname', 'getpeername'), s.slot)],
    [1, () => s.add('getsockopt', s.slot, s.pick('SO_ERROR', 'SO_ERROR', 'SO_ACCEPTCONN', 'SO_KEEPALIVE'))],
    [1, () => s.add('setsockopt', s.slot, s.pick('SO_RCVLOWAT', 'SO_KEEPALIVE'), s.pick(0, 1, 4, 30))],
    [1, () => s.add('linger', s.slot, s.pick(0, 1, 1))],
  ];
}

function openSocket(s: Sequence, family: string, type: string, list?: number[]): number {
  const slot = s.newSlot(list);
  s.add('socket', slot, family, type);
  return slot;
}

/** A listener, its connections, and calls on both. */
function connections(s: Sequence, family: string, name: () => string): Step[] {
  const listener = openSocket(s, family, 'SOCK_STREAM');
  const address = name();
  const clients: number[] = [];
  const connect = (to: string): void => {
    clients.push(openSocket(s, family, 'SOCK_STREAM'));
    s.add('connect', clients.at(-1)!, to);
  };
  s.add('bind', listener, address);
  s.add('listen', listener);
  connect(address);
  s.add('accept', listener, s.newSlot());
  s.add('listen', s.slot);
  return [
    ...socketSteps(s),
    [1, () => connect(name())],
    [1, () => s.add('accept', s.pick(listener, listener, s.slot), s.newSlot())],
    // Linux lets no socket change between listening and connecting, which is a listed limit.
    [1, () => s.add('connect', s.pick(...clients), name())],
    [1, () => s.add('listen', listener)],
  ];
}

function tcp(s: Sequence): void {
  const steps = connections(s, 'AF_INET', () => `127.0.0.1:${s.pick(0, 0, 0, 1)}`);
  // Later, Linux would also count the bytes that a reset has left unacknowledged, which is a listed limit.
  s.add('ioctl', s.slot, 'SIOCOUTQ');
  s.run([...steps, ...pollingSteps(s), [1, () => s.add('send_corked', s.slot, s.size)]]);
}

/** Listeners come and go on one port, while their connections end in every way. */
function ports(s: Sequence): void {
  const listeners: number[] = [];
  const listener = (): number => s.pick(...listeners.slice(-2));
  const bind = (): number => {
    const slot = openSocket(s, 'AF_INET', 'SOCK_STREAM', listeners);
    s.add('setsockopt', slot, 'SO_REUSEADDR', s.pick(0, 1));
    s.add('bind', slot, `${s.pick(...HOSTS)}:0`);
    return slot;
  };
  const connect = (): void => {
    s.add('connect', openSocket(s, 'AF_INET', 'SOCK_STREAM'), `${s.pick(...HOSTS)}:0`);
    s.add('accept', listener(), s.newSlot());
  };
  s.add('listen', bind());
  connect();
  s.run([
    [3, bind],
    [1, connect],
    [2, () => s.add('listen', listener())],
    [5, () => s.add('close', listener())],
    [1, () => s.add('shutdown', listener(), 'SHUT_RDWR')],
    [5, () => s.add('close', s.slot)],
    [2, () => s.add('shutdown', s.slot, 'SHUT_WR')],
    [1, () => s.add('write', s.slot, 1)],
    [1, () => s.add('linger', s.slot, 1)],
  ]);
}

function unix(s: Sequence): void {
  const path = (): string => s.pick(...SOCKET_PATHS);
  s.run([
    ...connections(s, 'AF_UNIX', path),
    ...pollingSteps(s, { hasOutputEdges: false }),
    [1, () => s.add('bind', openSocket(s, 'AF_UNIX', 'SOCK_STREAM'), s.pick('./s', './u'))],
  ]);
}

function pairs(s: Sequence): void {
  const type = s.pick('SOCK_STREAM', 'SOCK_SEQPACKET', 'SOCK_DGRAM');
  // Whether a close takes an empty message for unread data depends on the version of Linux.
  if (type === 'SOCK_SEQPACKET') s.sizes = SIZES.filter((size) => size > 0);
  s.add('socketpair', s.newSlot(), s.newSlot(), type);
  s.run([...socketSteps(s), ...pollingSteps(s, { hasOutputEdges: false })]);
}

function udp(s: Sequence): void {
  const address = (): string => `127.0.0.1:${s.pick(0, 0, 1, 1, 2)}`;
  for (const port of [0, 1])
    s.add('bind', openSocket(s, 'AF_INET', 'SOCK_DGRAM'), `${s.pick('127.0.0.1', '0.0.0.0')}:${port}`);
  s.run([
    ...socketSteps(s),
    ...pollingSteps(s),
    [1, () => openSocket(s, 'AF_INET', 'SOCK_DGRAM')],
    [1, () => s.add('bind', s.slot, address())],
    [4, () => s.add('connect', s.slot, s.pick(address(), address(), 'none'))],
    [8, () => s.add('sendto', s.slot, s.size, address())],
  ]);
}

function pipes(s: Sequence): void {
  s.add('pipe', s.newSlot(), s.newSlot());
  s.run([...descriptorSteps(s), ...pollingSteps(s)]);
}

function counters(s: Sequence): void {
  // The result of a longer write depends on the version of Linux.
  s.sizes = SIZES.filter((size) => size <= 8);
  s.add('eventfd', s.newSlot(), s.pick(0, 3), s.flags(0.5, 'EFD_SEMAPHORE'));
  s.run([
    ...descriptorSteps(s),
    ...pollingSteps(s),
    [4, () => s.add('add', s.slot, s.pick(0, 1, 1, 2, -1, -2, -3))],
    [4, () => s.add('read', s.slot, 8)],
  ]);
}

function open(s: Sequence, path: string, ...more: readonly string[]): void {
  const flags = s.flags(0.2, 'O_EXCL', 'O_TRUNC', 'O_APPEND', 'O_NOFOLLOW');
  s.add(
    'open',
    s.newSlot(),
    path,
    [s.pick('O_RDONLY', 'O_WRONLY', 'O_RDWR', 'O_RDWR'), flags, ...more].join('|'),
  );
}

function contents(s: Sequence): void {
  const offset = (): number => s.pick(...OFFSETS);
  open(s, 'a', 'O_CREAT');
  s.run([
    ...descriptorSteps(s),
    [3, () => open(s, s.pick('a', 'a', 'b'), 'O_CREAT')],
    [6, () => s.add(s.pick('pread', 'pwrite'), s.slot, s.size, offset())],
    [3, () => s.add('lseek', s.slot, offset(), s.pick('SEEK_SET', 'SEEK_CUR', 'SEEK_END'))],
    [2, () => s.add('ftruncate', s.slot, offset())],
    [1, () => s.add('fallocate', s.slot, s.flags(0.5, 'FALLOC_FL_KEEP_SIZE'), offset(), s.size)],
    [2, () => s.add('flock', s.slot, s.pick('LOCK_SH', 'LOCK_EX', 'LOCK_UN'))],
    [2, () => s.add('lock', s.slot, s.pick('F_RDLCK', 'F_WRLCK', 'F_UNLCK'), offset(), s.size)],
    [2, () => s.add('fstat', s.slot)],
    [1, () => s.add('ioctl', s.slot, 'FIONREAD')],
    [1, () => s.add(s.pick('unlink a', 'rename a b 0', 'link a b 0', `truncate a ${offset()}`))],
  ]);
}

function rename(s: Sequence, from: string, to: string): void {
  // Which error a rename onto an ancestor with a trailing slash has depends on the version of Linux.
  if (/\/./.test(from) && [from, to].some((path) => path.endsWith('/'))) return;
  s.add('rename', from, to, s.flags(0.2, 'RENAME_NOREPLACE'));
}

function names(s: Sequence): void {
  s.add('mkdir', 'd');
  open(s, 'a', 'O_CREAT');
  s.run([
    [5, () => open(s, s.path, s.pick('O_CREAT', 'O_CREAT', '0', 'O_DIRECTORY'))],
    [2, () => s.add(s.pick('read', 'write'), s.slot, 3)],
    [1, () => s.add('fstat', s.slot)],
    [3, () => s.add('stat', s.path, s.flags(0.5, 'AT_SYMLINK_NOFOLLOW'))],
    [8, () => s.add(s.pick('unlink', 'mkdir', 'mkdir', 'rmdir', 'readlink', 'list'), s.path)],
    [5, () => rename(s, s.path, s.path)],
    [2, () => s.add('link', s.path, s.path, s.flags(0.3, 'AT_SYMLINK_FOLLOW'))],
    [2, () => s.add('symlink', s.pick('a', 'b', 'd', 'd/a', 'l'), s.pick('l', s.path))],
    [1, () => s.add('truncate', s.path, 2)],
  ]);
}

const KINDS = { tcp, ports, unix, pairs, udp, pipes, counters, contents, names };

export type Kind = keyof typeof KINDS;
export const ALL_KINDS = Object.keys(KINDS) as Kind[];

export function generate(kind: Kind, seed: number): string[] {
  const sequence = new Sequence(seed);
  KINDS[kind](sequence);
  return sequence.calls;
}
