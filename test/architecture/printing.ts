/**
 * Only the CLI may print or exit the process; lower layers return values or throw. The entry points of
 * subprocesses are exempt, because they report to their parent.
 */
import type { Project, Violation } from './project.ts';
import { globalReferences, type Reference } from './scopes.ts';
import { propertyOf } from './syntax.ts';

const PRODUCT = /^(src|targets|workloads|checkers|nemeses|reports)\//;
const MAY_PRINT =
  /^src\/(cli|host)[./]|-(worker|process)\.ts$|\/(worker(-main)?|cleanup-watchdog|agent|reaper)\.ts$/;
const OF_PROCESS: ReadonlySet<string> = new Set(['stdout', 'stderr', 'exit', 'exitCode', 'abort']);
/** Scope analysis is slow, and few files have one of these words. */
const NAMES = new RegExp(`\\b(${['console', ...OF_PROCESS].join('|')})\\b`);

export function printing(project: Project): Violation[] {
  return project.code
    .filter(({ isTest, path }) => !isTest && PRODUCT.test(path) && !MAY_PRINT.test(path))
    .filter(({ text }) => NAMES.test(text))
    .flatMap((source) =>
      globalReferences(source.program)
        .filter(prints)
        .map(({ name, node, parent }) => ({
          file: source.path,
          line: source.lineAt(node.start),
          problem: `prints or exits: ${name}.${propertyOf(parent) ?? '…'}`,
          fix: 'Only src/cli does; return a value or throw a FaultlineError',
        })),
    );
}

function prints({ name, parent }: Reference): boolean {
  return name === 'console' || (name === 'process' && OF_PROCESS.has(propertyOf(parent) ?? ''));
}
