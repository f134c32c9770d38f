/** The simulated `node:fs` and `node:fs/promises`, and the initial content of a data directory. */
import fs from 'node:fs';
import realPromises from 'node:fs/promises';
import { posix } from 'node:path';
import { BadInputError } from '../../../core/errors.ts';
import { Directory } from '../../../sim/directory.ts';
import { Inode } from '../../../sim/inode.ts';
import type { Machine } from '../../../sim/process.ts';
import { rejectingEach } from '../builtins/unsupported.ts';
import type { BuiltinFactory, NodeHost } from '../host.ts';
import { share } from '../shared-objects.ts';
import { callbackApi } from './callback-api.ts';
import { Dir } from './dir.ts';
import { FileHandle } from './file-handle.ts';
import { Kernel } from './kernel.ts';
import { createOperations } from './operations.ts';
import { promiseApi } from './promise-api.ts';
import { streamApi } from './streams.ts';
import { pollingApi, watchFunction, watchIterator } from './watchers.ts';

export { dataDirectory, TMP_DIRECTORY } from './file-tree.ts';

export const FS_MODULES: Record<string, BuiltinFactory> = {
  fs: createFs,
  'fs/promises': (host) => host.builtin<typeof fs>('fs').promises,
};

function createFs(host: NodeHost): object {
  for (const each of [Dir, FileHandle]) share(each.name, each);
  const kernel = new Kernel(host);
  const operations = createOperations(kernel);
  const { constants, Stats, Dirent } = fs;
  const { F_OK, R_OK, W_OK, X_OK } = constants;
  const promises = {
    ...rejectingAll(host, 'fs.promises', realPromises),
    ...promiseApi(operations),
    watch: watchIterator(kernel),
    constants,
  };
  const module = {
    ...rejectingAll(host, 'fs', fs),
    ...callbackApi(operations),
    watch: watchFunction(kernel),
    ...pollingApi(kernel),
  };
  const values = { constants, F_OK, R_OK, W_OK, X_OK, Stats, Dirent, Dir, promises };
  return Object.assign(module, streamApi(module), values);
}

/** A stand-in for each function of the real module, so that whatever is not simulated is rejected by name. */
function rejectingAll(host: NodeHost, prefix: string, real: object): Record<string, unknown> {
  const functions = Object.entries(Object.getOwnPropertyDescriptors(real)).filter(
    ([, { value, get, enumerable }]) => enumerable && (typeof value === 'function' || get !== undefined),
  );
  return rejectingEach(
    host,
    `${prefix}.`,
    functions.map(([name]) => name),
  );
}

/**
 * Durably writes a server's `files` into a new or wiped data directory, and returns true. Otherwise does
 * nothing.
 */
export function seedDataDirectory(machine: Machine, files: Readonly<Record<string, string>> = {}): boolean {
  const storage = machine.storage!;
  if (storage.isInitialized) return false;
  for (const [path, text] of Object.entries(files)) {
    const names = posix.join('.', path).split('/');
    let directory = storage.root;
    for (const [i, name] of names.entries()) {
      const isLast = i === names.length - 1;
      const entry = directory.entries.get(name) ?? (isLast ? new Inode() : new Directory());
      if (['', '.', '..'].includes(name) || isLast !== entry instanceof Inode)
        throw new BadInputError(
          'bad-option',
          `"${path}" in the files of node ${machine.id} is not a file in its data directory`,
        );
      storage.link({ directory, name }, entry);
      if (entry instanceof Inode) entry.write(0, Buffer.from(text));
      else directory = entry as Directory;
    }
  }
  storage.keepAll();
  storage.isInitialized = true;
  return true;
}
