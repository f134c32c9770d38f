/** All file operations of one program, by the names that they have in `node:fs`. */

import { DescriptorCalls } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { PathCalls } from '../../../sim/kernel/fs/path-calls.ts';
import type { Vfs } from '../../../sim/kernel/fs/vfs.ts';
import type { NodeHost } from '../host.ts';
import { toPath } from './arguments.ts';
import { copyTree } from './copy-tree.ts';
import { Dir } from './dir.ts';
import { FileOperations } from './file-operations.ts';
import { metadataOperations } from './metadata-operations.ts';
import { NameOperations } from './name-operations.ts';
import { type Operation, StepRunner } from './steps.ts';

const ON_FILES = [
  ...['open', 'close', 'read', 'readv', 'write', 'writev', 'fsync', 'fdatasync', 'ftruncate', 'truncate'],
  ...['readFile', 'writeFile', 'appendFile', 'copyFile'],
] as const;
const ON_NAMES = [
  ...['rename', 'link', 'symlink', 'unlink', 'readlink', 'realpath'],
  ...['mkdtemp', 'mkdir', 'readdir', 'rmdir', 'rm'],
] as const;

export interface Operations {
  readonly host: NodeHost;
  readonly runner: StepRunner;
  readonly byName: Readonly<Record<string, Operation>>;
  readonly realpathNative: Operation;
  /** `writeFile` as the promise API does it. A fourth argument is the default flag. */
  readonly writeFileInChunks: Operation;
}

export function createOperations(host: NodeHost, vfs: Vfs): Operations {
  const unsupported = (api: string): never => host.unsupported(api);
  const runner = new StepRunner(host);
  const paths = new PathCalls(vfs);
  const descriptors = new DescriptorCalls(vfs);
  const files = new FileOperations(descriptors, unsupported);
  const names = new NameOperations(paths, () => host.cwd());
  const metadata = metadataOperations(paths, descriptors, () => host.wallMs());
  const byName: Record<string, Operation> = {
    ...metadata,
    cp: copyTree({ files, names, metadata, unsupported }),
    *opendir(path, options) {
      return new Dir(runner, toPath(path), yield* names.dirents(path, options, 'opendir'));
    },
  };
  for (const name of ON_FILES) byName[name] = (files[name] as Operation).bind(files);
  for (const name of ON_NAMES) byName[name] = (names[name] as Operation).bind(names);
  return {
    host,
    runner,
    byName,
    writeFileInChunks: (files.writeFileInChunks as Operation).bind(files),
    realpathNative: (path, options) => names.realpathNative(path, options),
  };
}
