/** The simulated `node:fs` and `node:fs/promises`. */
import fs from 'node:fs';
import realPromises from 'node:fs/promises';
import { PathCalls } from '../../../sim/kernel/fs/path-calls.ts';
import { rejectingEach } from '../builtins/unsupported.ts';
import type { BuiltinFactory, NodeHost } from '../host.ts';
import { share } from '../shared-objects.ts';
import { callbackApi } from './callback-api.ts';
import { Dir } from './dir.ts';
import { FileHandle } from './file-handle.ts';
import { createOperations } from './operations.ts';
import { promiseApi } from './promise-api.ts';
import { streamApi } from './streams.ts';
import { vfsOf } from './vfs.ts';
import { pollingApi, watchFunction, watchIterator } from './watchers.ts';

export const FS_MODULES: Record<string, BuiltinFactory> = {
  fs: createFs,
  'fs/promises': (host) => host.builtin<typeof fs>('fs').promises,
};

function createFs(host: NodeHost): object {
  for (const each of [Dir, FileHandle]) share(each.name, each);
  const vfs = vfsOf(host);
  const paths = new PathCalls(vfs);
  const operations = createOperations(host, vfs);
  const { constants, Stats, Dirent } = fs;
  const { F_OK, R_OK, W_OK, X_OK } = constants;
  const promises = {
    ...rejectingAll(host, 'fs.promises', realPromises),
    ...promiseApi(operations),
    watch: watchIterator(host, paths),
    constants,
  };
  const module = {
    ...rejectingAll(host, 'fs', fs),
    ...callbackApi(operations),
    watch: watchFunction(host, paths),
    ...pollingApi(host, paths),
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
