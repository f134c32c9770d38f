/** Replaces the image of a guest process. */

import { closeSync, writeFileSync } from 'node:fs';
import { Inode } from '../../../sim/inode.ts';
import type { ProgramFile } from '../../../sim/kernel/credential-changes.ts';
import { attempt, Errno, errnoNumber, fail } from '../../../sim/kernel/errno.ts';
import { MAY } from '../../../sim/kernel/fs/permissions.ts';
import { statOf } from '../../../sim/kernel/fs/stat.ts';
import { FIRST_LINE_BYTES_MAX, interpreterArgv } from '../../shebang.ts';
import { AT, CLONE, OPEN, SIG } from '../abi/constants.ts';
import { cString } from '../abi/words.ts';
import { prepareImage } from '../tracer/bootstrap.ts';
import { hostRefuses } from '../tracer/host.ts';
import { type Argument, pathOfOwn } from '../tracer/shared-area.ts';
import { Tracee } from '../tracer/tracee.ts';
import { AddressSpace } from './address-space.ts';
import type { Located } from './guest-files.ts';
import { finishLoading, type Program, parseProgram } from './loader.ts';
import { type Result, unsupported } from './outcome.ts';
import { assumeProgram } from './privileges.ts';
import { trapInProgram } from './random-traps.ts';
import { abandonMutexes, setRobustList } from './robust-mutexes.ts';
import type { Thread } from './thread.ts';

const ELF_MAGIC = '\x7fELF';
const INTERPRETERS_MAX = 4;
const EXECUTABLE_BITS = 0o111;
const RANDOM_BYTES = 16;

export interface Invocation {
  /** As the caller gave it. */
  readonly file: string;
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  /** The script that `file` interprets. */
  readonly script?: string;
}

/** What the real kernel is asked to run. */
interface Executable {
  /** As the guest knows it. */
  readonly path: string;
  readonly stat: ProgramFile;
  /** Undefined if a guest has written the program. */
  readonly realFile: string | undefined;
  /** The real call, with its arguments. */
  readonly call: readonly [string, ...Argument[]];
  /** Set if the real call does not load all of it. `file` is a real path. */
  readonly rest?: { readonly file: string; readonly program: Program };
}

type FoundProgram = Located & { readonly entry: Inode };

function executableAt({ process: { files } }: Thread, file: string): FoundProgram {
  const found = files.find(files.absolute(file), true);
  const { entry } = found;
  const { mode, unread } = files.vfs.tree.attributes(entry);
  if (!(entry instanceof Inode) || (mode & EXECUTABLE_BITS) === 0) fail('EACCES');
  files.vfs.permissions?.require(found, MAY.EXECUTE);
  if (unread !== null && files.vfs.mounts !== undefined) files.vfs.onRead(unread.path);
  return found as FoundProgram;
}

/** A script is resolved here, because it may be on a simulated disk. */
export function exec(thread: Thread, invocation: Invocation, depth = 0): Result {
  const { file, argv, environment } = invocation;
  const { files, machine } = thread.process;
  const found = executableAt(thread, file);
  const { entry } = found;
  const head = Buffer.from(files.content(entry, 0, FIRST_LINE_BYTES_MAX)).toString();
  const [interpreter, ...options] = interpreterArgv(head);
  if (interpreter !== undefined) {
    if (depth === INTERPRETERS_MAX) return new Errno('ELOOP');
    const words = [interpreter, ...options, file, ...argv.slice(1)];
    return exec(
      thread,
      { file: interpreter, argv: words, environment, script: invocation.script ?? file },
      depth + 1,
    );
  }
  if (!head.startsWith(ELF_MAGIC)) return new Errno('ENOEXEC');
  const realFile = machine.kernel.files.attributes(entry).unread?.path;
  if (realFile === undefined || files.vfs.mounts !== undefined) return load(thread, found, invocation);
  machine.codeFiles.add(realFile);
  const [call, stat] = [
    ['execve', realFile, argv, environment] as const,
    statOf(machine.kernel.files, found),
  ];
  return replaceImage(thread, { path: realFile, stat, realFile, call }, invocation);
}

/** The guest executes a descriptor, because the real kernel would put a path of the host on the stack. */
function load(thread: Thread, found: FoundProgram, invocation: Invocation): Result {
  const { entry: inode, path } = found;
  const { files, machine } = thread.process;
  const { argv, environment, script = invocation.file } = invocation;
  const copies: number[] = [];
  const realPathOf = (each: Inode, isExecuted: boolean): string => {
    const { unread } = files.vfs.tree.attributes(each);
    if (unread !== null && unread.isOfImage !== true) machine.codeFiles.add(unread.path);
    // A guest's `chmod` does not reach the real file.
    const isUsable = (real: string) =>
      !isExecuted || machine.host.call('access', cString(real), MAY.EXECUTE) === 0;
    if (unread !== null && isUsable(unread.path)) return unread.path;
    machine.mirrors.find(each)?.collect();
    copies.push(machine.host.memoryFile());
    writeFileSync(copies.at(-1)!, files.vfs.tree.contentOf(each));
    return pathOfOwn(copies.at(-1)!);
  };
  const program = parseProgram((offset, length) => files.content(inode, offset, length));
  const interpreter =
    program.interpreter === undefined ? undefined : executableAt(thread, program.interpreter);
  try {
    const file = realPathOf(inode, interpreter === undefined);
    const first = interpreter === undefined ? file : realPathOf(interpreter.entry, true);
    const fd = thread.inject('open', first, OPEN.O_RDONLY | OPEN.O_CLOEXEC)!;
    if (fd < 0) throw hostRefuses(`to open ${first}`, fd);
    const call = ['execveat', fd, '', argv, [...environment, script], AT.EMPTY_PATH] as const;
    const realFile = files.vfs.tree.attributes(inode).unread?.path;
    const result = attempt(() =>
      replaceImage(
        thread,
        { path, stat: files.stat(found), realFile, call, rest: { file, program } },
        invocation,
      ),
    );
    if (result !== 0) thread.inject('close', fd);
    // The simulated checks have passed, so this is about the real file.
    if (result === -errnoNumber('EACCES')) unsupported(`this host does not let it execute ${path}`);
    return result;
  } finally {
    for (const each of copies) closeSync(each);
  }
}

/** The other threads must end before the real call, but only if it will succeed. So a child tries it. */
function refusalOf(thread: Thread, call: Executable['call']): number | undefined {
  const { host } = thread.process.machine;
  const id = thread.inject('clone', CLONE.VM | CLONE.PARENT | SIG.CHLD, 0, 0, 0, 0)!;
  if (id < 0) throw hostRefuses('another process', id);
  const child = new Tracee(host, id);
  child.wait();
  const error = child.inject(...call);
  host.call('kill', id, SIG.KILL);
  child.reap();
  return error;
}

function replaceImage(thread: Thread, executable: Executable, invocation: Invocation): Result {
  const { path, stat, realFile, call, rest } = executable;
  const { argv, environment, script = invocation.file } = invocation;
  const { process } = thread;
  if (thread.tracee !== process.leader) unsupported('it calls execve in a thread other than the first');
  const refusal = process.threads.length > 1 ? refusalOf(thread, call) : undefined;
  if (refusal !== undefined) return refusal;
  for (const other of process.threads.splice(1)) {
    abandonMutexes(other);
    other.inject('exit', 0);
    other.end();
  }
  const error = thread.inject(...call);
  if (error !== undefined) return error;
  const random = new Uint8Array(RANDOM_BYTES);
  process.task.entropy.fill(random);
  const { tracee } = thread;
  // A pending signal must not interrupt the calls that prepare the image.
  const entry = thread.withSignalsBlocked(() => prepareImage(tracee, random, assumeProgram(process, stat)));
  const isLoaded = rest === undefined || finishLoading(thread, rest.file, rest.program);
  if (!isLoaded) unsupported(`the segments of ${path} cannot be mapped`);
  process.image = { file: path, argv, environment };
  const start = rest?.program.interpreter === undefined ? entry : rest.program.entry;
  thread.rename(script.slice(script.lastIndexOf('/') + 1));
  process.space.leave();
  process.space = new AddressSpace();
  const realPath = realFile ?? rest!.file;
  trapInProgram(thread, { name: path, realPath, isCopy: realFile === undefined }, start);
  process.machine.shared.breakpoints?.onExec(process, invocation.file, realFile, start);
  thread.exitFutex = 0;
  setRobustList(thread, 0);
  process.stopTimers();
  process.descriptors.onExec();
  process.signals.onExec();
  process.changes.notify();
  return 0;
}
