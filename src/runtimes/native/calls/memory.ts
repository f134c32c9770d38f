/** The system calls that map files and shared memory. Private memory is the real kernel's concern. */

import { closeSync, ftruncateSync } from 'node:fs';
import { Inode } from '../../../sim/inode.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { MAP, OPEN, PROT } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { ipcPermissions } from '../abi/ipc-permissions.ts';
import { longs, PAGE_BYTES, roundedToPages } from '../abi/words.ts';
import { type Segment, SharedMemory } from '../guest/address-space.ts';
import { always, type Handlers, type Outcome, PASS, type Result, unsupported } from '../guest/outcome.ts';
import { seedRandomDevice } from '../guest/random-device.ts';
import { trapInMapping } from '../guest/random-traps.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { hostRefuses } from '../tracer/host.ts';
import { pathOfOwn } from '../tracer/shared-area.ts';

const MS = { ASYNC: 1, INVALIDATE: 2, SYNC: 4 } as const;
const MFD_CLOEXEC = 1;
const IPC = { PRIVATE: 0, CREAT: 0o1000, EXCL: 0o2000, RMID: 0, SET: 1, STAT: 2, COMMAND: 0xff } as const;
const SHM = { HUGETLB: 0o4000, RDONLY: 0o10000 } as const;

interface Mapping {
  readonly address: number;
  readonly length: number;
  readonly access: number;
  readonly flags: number;
  readonly offset: number;
}

/** A real file is opened for reading only, so no guest can write the real disk. */
interface Source {
  readonly path: string;
  readonly isWritable: boolean;
}

function map(thread: Thread, mapping: Mapping, memory: SharedMemory | null, source?: Source): number {
  const { address, length, access, flags, offset } = mapping;
  const fd = source && thread.inject('open', source.path, source.isWritable ? OPEN.O_RDWR : OPEN.O_RDONLY)!;
  if (fd !== undefined && fd < 0) throw hostRefuses(`to open ${source!.path}`, fd);
  const start = thread.inject('mmap', address, length, access, flags, fd ?? -1, offset)!;
  if (fd !== undefined) thread.inject('close', fd);
  if (start < 0) return start;
  const { space } = thread.process;
  const end = start + roundedToPages(length);
  if (memory === null) space.remove(start, end);
  else space.add({ start, end, offset, memory });
  return start;
}

function mapAnonymous(thread: Thread, mapping: Mapping): Result {
  const memory = (mapping.flags & MAP.SHARED) === 0 ? null : new SharedMemory();
  return map(thread, { ...mapping, flags: mapping.flags | MAP.ANONYMOUS }, memory);
}

/** A private mapping shows later writes to the file, so it needs the mirror too, but never changes it. */
function privateView(memory: SharedMemory): SharedMemory {
  memory.retain();
  return new SharedMemory(() => memory.release());
}

/** Changing such code cannot reach its file. */
function isPrivateCode({ access, flags }: Mapping): boolean {
  return (access & PROT.EXEC) !== 0 && (flags & MAP.SHARED) === 0;
}

function mapRealFile(thread: Thread, mapping: Mapping, file: OpenFile): Result {
  const { path, isOfImage = false } = thread.process.machine.kernel.files.attributes(file.entry).unread!;
  const start = map(thread, mapping, null, { path, isWritable: false });
  if (start < 0 || (mapping.access & PROT.EXEC) === 0) return start;
  if (!isOfImage) thread.process.machine.codeFiles.add(path);
  if (!isPrivateCode(mapping)) return start;
  trapInMapping(thread, { name: file.path, realPath: path, isCopy: false }, mapping, start);
  seedRandomDevice(thread.tracee, file.path, path, mapping, start);
  return start;
}

function mapFile(thread: Thread, mapping: Mapping, file: OpenFile): Result {
  const { kernel, mirrors, host, pageOrder } = thread.process.machine;
  const { device, unread } = kernel.files.attributes(file.entry);
  if (device === 'zero') return mapAnonymous(thread, mapping);
  if (device !== null || !(file.entry instanceof Inode)) return new Errno('ENODEV');
  const mode = file.flags & OPEN.O_ACCMODE;
  const isChanging = (mapping.flags & MAP.SHARED) !== 0 && (mapping.access & PROT.WRITE) !== 0;
  if (mode === OPEN.O_WRONLY || (isChanging && mode !== OPEN.O_RDWR)) return new Errno('EACCES');
  if (unread !== null) return mapRealFile(thread, mapping, file);
  const mirror = mirrors.of(file, host, pageOrder, kernel.world.actions);
  mirror.isWritable ||= isChanging;
  if (isChanging) kernel.files.use.add(thread.process.machine.incarnation.machine, 'maps', file);
  const memory = (mapping.flags & MAP.SHARED) === 0 ? privateView(mirror.memory) : mirror.memory;
  memory.retain();
  try {
    const realPath = pathOfOwn(mirror.fd);
    const start = map(thread, mapping, memory, { path: realPath, isWritable: mode === OPEN.O_RDWR });
    if (start >= 0 && isPrivateCode(mapping))
      trapInMapping(thread, { name: file.path, realPath, isCopy: true }, mapping, start);
    return start;
  } finally {
    memory.release();
  }
}

function mirrorsWithin({ process: { space, machine } }: Thread, address: number, length: number) {
  return space
    .within(address, address + length)
    .flatMap(({ memory }) => machine.mirrors.behind(memory) ?? []);
}

function segmentOf({ process }: Thread, id: number): Segment {
  return process.machine.ipc.segments.get(id | 0) ?? fail('EINVAL');
}

function getSegment({ process }: Thread, given: number, bytes: number, flags: number): Outcome {
  const { machine, task } = process;
  const key = given | 0;
  const [id] = [...machine.ipc.segments].find(([, each]) => key !== IPC.PRIVATE && each.key === key) ?? [];
  const mayCreate = key === IPC.PRIVATE || (flags & IPC.CREAT) !== 0;
  if (id !== undefined) return mayCreate && (flags & IPC.EXCL) !== 0 ? new Errno('EEXIST') : id;
  if (!mayCreate) return new Errno('ENOENT');
  if (bytes <= 0) return new Errno('EINVAL');
  if ((flags & SHM.HUGETLB) !== 0) return new Errno('ENOMEM');
  const fd = machine.host.memoryFile();
  ftruncateSync(fd, roundedToPages(bytes));
  const created = machine.kernel.newId(machine.incarnation.machine);
  const memory = new SharedMemory(() => {
    closeSync(fd);
    machine.ipc.segments.delete(created);
    machine.kernel.releaseId(created);
  });
  memory.retain();
  machine.ipc.segments.set(created, { key, creator: task.credentials, bytes, fd, memory });
  return created;
}

export const MEMORY_CALLS: Handlers = {
  mmap(thread, address, length, access, flags, fd, offset) {
    // Whether there are huge pages depends on the host.
    if ((flags & MAP.HUGETLB) !== 0) return new Errno('ENOMEM');
    const mapping = { address, length, access, flags, offset };
    if ((flags & MAP.ANONYMOUS) !== 0) return mapAnonymous(thread, mapping);
    return mapFile(thread, mapping, thread.process.files.fileOf(fd, 'ENODEV'));
  },
  // The CPU has no protection keys, whatever the host's has.
  pkey_alloc: () => new Errno('ENOSPC'),
  munmap({ process }, address, length) {
    if (address % PAGE_BYTES === 0) process.space.remove(address, address + roundedToPages(length));
    return PASS;
  },
  mremap(thread, address, oldLength, length, flags, target) {
    const { space } = thread.process;
    const [region] = space.within(address, address + 1);
    if (region === undefined) return PASS;
    const start = thread.inject('mremap', address, oldLength, length, flags, target)!;
    if (start < 0) return start;
    const { memory } = region;
    memory.retain();
    space.remove(address, address + roundedToPages(oldLength));
    space.add({
      start,
      end: start + roundedToPages(length),
      offset: region.offset + address - region.start,
      memory,
    });
    memory.release();
    return start;
  },
  // The filter stops only a call that makes memory writable.
  mprotect(thread, address, length) {
    for (const mirror of mirrorsWithin(thread, address, length)) mirror.isWritable = true;
    return PASS;
  },
  msync(thread, address, length, flags) {
    const { files } = thread.process;
    const mode = checkFlags(flags, MS.ASYNC | MS.INVALIDATE | MS.SYNC) & ~MS.INVALIDATE;
    if (mode === (MS.ASYNC | MS.SYNC)) return new Errno('EINVAL');
    // The real kernel only checks the range.
    const error = thread.inject('msync', address, length, MS.ASYNC)!;
    const [mirror, other] = new Set(mirrorsWithin(thread, address, length));
    if (error < 0 || mirror === undefined || mode !== MS.SYNC) return error;
    if (other !== undefined) unsupported('it syncs the mappings of several files in one call');
    return files.withDescriptor(mirror.file, (fd) => files.sync(fd, 'msync'));
  },
  // Nothing is ever paged out.
  ...always(0, 'mlock mlock2 munlock mlockall munlockall'),
  mincore: ({ memory }, _address, length, result) =>
    memory.write(result, Buffer.alloc(roundedToPages(length) / roundedToPages(1), 1)),
  memfd_create({ process: { descriptors, machine }, memory }, name, flags) {
    const file = new OpenFile(
      new Inode(),
      machine.kernel.files.memory,
      `/memfd:${memory.string(name)}`,
      OPEN.O_RDWR,
    );
    return descriptors.install(file, (flags & MFD_CLOEXEC) === 0 ? 0 : OPEN.O_CLOEXEC);
  },

  shmget: getSegment,
  shmat(thread, id, address, given) {
    const { fd, bytes: length, memory } = segmentOf(thread, id);
    const access = (given & SHM.RDONLY) === 0 ? PROT.READ | PROT.WRITE : PROT.READ;
    const flags = MAP.SHARED | (address === 0 ? 0 : MAP.FIXED);
    return map(thread, { address, length, access, flags, offset: 0 }, memory, {
      path: pathOfOwn(fd),
      isWritable: true,
    });
  },
  shmdt(thread, address) {
    const { space } = thread.process;
    const { end } =
      space.within(address, address + 1).find(({ start }) => start === address) ?? fail('EINVAL');
    space.remove(address, end);
    return thread.inject('munmap', address, end - address)!;
  },
  shmctl(thread, id, command, result) {
    const segment = segmentOf(thread, id);
    const { key, bytes, memory, isRemoved = false } = segment;
    switch (command & IPC.COMMAND) {
      case IPC.RMID:
        Object.assign(segment, { key: IPC.PRIVATE, isRemoved: true });
        return isRemoved ? 0 : memory.release();
      case IPC.STAT: {
        const permissions = ipcPermissions(key, segment.creator, 0o600);
        const [times, pids, attached] = [[0, 0, 0], 0, memory.userCount - (isRemoved ? 0 : 1)] as const;
        return thread.memory.write(
          result,
          Buffer.concat([permissions, longs(bytes, ...times, pids, attached, 0, 0)]),
        );
      }
      default:
        return (command & IPC.COMMAND) === IPC.SET
          ? 0
          : new Refused('EINVAL', `command ${command & IPC.COMMAND}`);
    }
  },
};
