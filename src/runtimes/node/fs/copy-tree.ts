/** `fs.cp`, built from the other operations. */
import type { CopySyncOptions, Stats } from 'node:fs';
import { posix } from 'node:path';
import { toOptions, toPath } from './arguments.ts';
import { pathError } from './errors.ts';
import type { FileOperations } from './file-operations.ts';
import type { NameOperations } from './name-operations.ts';
import type { Operation, Steps } from './steps.ts';

export interface CopyTools {
  readonly files: FileOperations;
  readonly names: NameOperations;
  readonly metadata: Readonly<Record<string, Operation>>;
  unsupported(api: string): never;
}

export function copyTree({ files, names, metadata, unsupported }: CopyTools): Operation {
  function* copy(from: string, to: string, options: CopySyncOptions): Steps<void> {
    const isWanted: unknown = options.filter?.(from, to) ?? options.filter === undefined;
    if (isWanted instanceof Promise) unsupported('fs.cp with an asynchronous filter');
    if (!isWanted) return;
    const stat = options.dereference === true ? metadata.stat! : metadata.lstat!;
    const source = (yield* stat(from)) as Stats;
    const existing = (yield* stat(to, { throwIfNoEntry: false })) as Stats | undefined;
    if (existing !== undefined && source.isDirectory() !== existing.isDirectory()) {
      const code = source.isDirectory() ? 'ERR_FS_CP_DIR_TO_NON_DIR' : 'ERR_FS_CP_NON_DIR_TO_DIR';
      throw pathError(code, 'Cannot overwrite an entry of another type', 'cp', to);
    }
    if (`${names.absolute(to)}/`.startsWith(`${names.absolute(from)}/`))
      throw pathError('ERR_FS_CP_EINVAL', `Cannot copy ${from} into itself`, 'cp', to);
    if (source.isDirectory()) {
      if (options.recursive !== true) throw pathError('ERR_FS_EISDIR', 'Path is a directory', 'cp', from);
      yield* names.mkdir(to, { recursive: true, mode: source.mode });
      for (const name of (yield* names.readdir(from)) as string[])
        yield* copy(posix.join(from, name), posix.join(to, name), options);
      return;
    }
    if (existing === undefined) yield* names.mkdir(posix.dirname(to), { recursive: true });
    else if (options.force !== false) yield* names.unlink(to);
    else if (options.errorOnExist === true)
      throw pathError('ERR_FS_CP_EEXIST', 'Target already exists', 'cp', to);
    else return;
    if (source.isSymbolicLink()) {
      const target = (yield* names.readlink(from)) as string;
      const resolved = posix.resolve(names.absolute(posix.dirname(from)), target);
      yield* names.symlink(options.verbatimSymlinks === true ? target : resolved, to);
      return;
    }
    yield* files.copyFile(from, to, options.mode);
    if (options.preserveTimestamps === true) yield* metadata.utimes!(to, source.atime, source.mtime);
  }
  return function* (source, destination, options) {
    const [from, to] = [toPath(source, 'src'), toPath(destination, 'dest')];
    const settings = toOptions(options) as CopySyncOptions;
    yield;
    yield* copy(from, to, settings);
  };
}
