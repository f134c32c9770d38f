/** The functions of `node:fs/promises`. */
import realPromises from 'node:fs/promises';
import { toOptions } from './arguments.ts';
import type { FsFunction } from './callback-api.ts';
import { FileHandle, isChunks } from './file-handle.ts';
import type { Operations } from './operations.ts';

export function promiseApi(operations: Operations): Record<string, FsFunction> {
  const { runner, byName, realpathNative, writeFileInChunks } = operations;
  const call = (name: string, ...args: unknown[]) => runner.promise(byName[name]!(...args));
  const open = async (...args: unknown[]) =>
    new FileHandle(operations, (await call('open', ...args)) as number);
  const writer =
    (defaultFlag: string): FsFunction =>
    async (file, data, options) => {
      if (file instanceof FileHandle) return file.writeFile(data, options);
      if (!isChunks(data)) return runner.promise(writeFileInChunks(file, data, options, defaultFlag));
      const { flag = defaultFlag, mode } = toOptions(options);
      const handle = await open(file, flag, mode);
      return handle.writeFile(data, options).finally(handle.close);
    };

  const api: Record<string, FsFunction> = {};
  for (const name of Object.keys(byName))
    if (name in realPromises) api[name] = (...args) => call(name, ...args);
  return {
    ...api,
    open,
    realpath: (...args) => runner.promise(realpathNative(...args)),
    readFile: (file, options) =>
      file instanceof FileHandle ? file.readFile(options) : call('readFile', file, options),
    writeFile: writer('w'),
    appendFile: writer('a'),
  };
}
