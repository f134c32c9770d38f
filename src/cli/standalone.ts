/**
 * The entry point of the bundle in `dist/bundle`, which starts several times faster than the separate
 * modules. The bundle has its own copy of the SDK, so it runs only commands that cannot load a user's module.
 */
import { isPath } from '../catalog.ts';
import { isHistoryFile } from '../engine/history-source.ts';
import { parse } from './parse.ts';

export { main } from './main.ts';

/**
 * True for a check of files with bundled checkers. A stored run may refer to the user's workload, and
 * `--debug` needs the stack traces of unminified code.
 */
export async function isStandalone(argv: readonly string[]): Promise<boolean> {
  try {
    const { spec, options } = await parse(argv);
    if (spec.name !== 'check' || options.has('module') || options.has('debug')) return false;
    return !options.list('checker')?.some(isPath) && (options.list('history') ?? []).every(isHistoryFile);
  } catch {
    // The unbundled command reports the error.
    return false;
  }
}
