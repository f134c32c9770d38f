/**
 * The command of the bundle in `dist/bundle`, which starts several times faster than the separate
 * modules. The bundle has its own copy of the SDK, so it runs only commands that cannot load a user's module.
 * Its modules share one `import.meta.url`, which, like that of `src/catalog`, is one level below `dist`.
 */
import { Catalog, isPath } from '../catalog.ts';
import type { CheckerPlugin } from '../core/verdict/checker.ts';
import { isHistoryFile } from '../engine/history-source.ts';
import type { Command } from './command.ts';
import { check } from './commands/check.ts';
import { main } from './main.ts';
import { parse } from './parse.ts';

/**
 * Runs `faultline check` without a dynamic import: a bundler initializes such modules lazily, which turns
 * their constants into variables.
 */
export function mainWith(checkers: readonly CheckerPlugin[]): (argv: readonly string[]) => Promise<never> {
  const command: Command = (options, session) =>
    check(options, { ...session, catalog: new Catalog(checkers) });
  return (argv) =>
    main(argv, async (args) => {
      const { spec, options } = await parse(args);
      return { spec: { ...spec, load: async () => command }, options };
    });
}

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
