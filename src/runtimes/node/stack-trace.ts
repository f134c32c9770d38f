/** Stack traces as a program sees them: positions in its source, and no frames of the simulator. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { captureStack, formatFrame, framesOf } from '../../core/stack.ts';
import { isProgramFile, sourcePosition, WRAPPER } from './loader/compile.ts';

const OWN_URL = new URL('../..', import.meta.url);
const OWN_PREFIXES = [OWN_URL.href, fileURLToPath(OWN_URL)];
const TURNS_URL = new URL('./turns.js', import.meta.url).href;

/**
 * Node's limit is 10. V8 counts the simulator's frames beneath a turn before it adds the functions that await
 * the failing one, so that limit would leave no room for those.
 */
export const STACK_TRACE_LIMIT = 24;

export function prepareStackTrace(error: Error, sites: readonly NodeJS.CallSite[]): string {
  const turn = sites.findIndex(
    (site) => site.getFileName() === TURNS_URL && site.getFunctionName() === 'run',
  );
  const frames = sites.flatMap((site, i) => {
    if (turn >= 0 && i > turn && !site.isAsync()) return [];
    const file = site.getFileName() ?? '';
    const [line, column] = [site.getLineNumber() ?? 0, site.getColumnNumber() ?? 0];
    if (!isProgramFile(file)) return OWN_PREFIXES.some((own) => file.startsWith(own)) ? [] : String(site);
    if (line < 1 || site.getFunctionName() === WRAPPER) return [];
    return String(site).replace(/:\d+:\d+(\)?)$/, `:${sourcePosition(file, line, column).join(':')}$1`);
  });
  return [headline(error), ...frames].join('\n    at ');
}

/** Node's own errors show their code. */
function headline(error: Error & { code?: unknown }): string {
  const isCoded = Object.getOwnPropertySymbols(error).some(
    ({ description }) => description === 'kIsNodeError',
  );
  return isCoded ? `${error.name} [${error.code}]: ${error.message}` : Error.prototype.toString.call(error);
}

/**
 * When `emit` throws an error for lack of a listener, Node attaches a function that returns this stack.
 * Call it within a turn, because V8 formats a stack when it is first read.
 */
export function stackWithEmission(thrown: unknown): string | undefined {
  const error = Object(thrown);
  const key = Object.getOwnPropertySymbols(error).find(
    ({ description }) => description === 'kEnhanceStackBeforeInspector',
  );
  try {
    return key && error[key]();
  } catch {
    // Node expects strings, but a program's own `prepareStackTrace` may return anything.
    return undefined;
  }
}

/** The innermost position in a program's file. */
export function callerPosition(thrown: unknown): string | undefined {
  const frame = framesOf(thrown).find(({ file }) => isProgramFile(file));
  if (frame === undefined) return undefined;
  const relative = path.relative('', frame.file);
  return formatFrame({ ...frame, name: '', file: relative.startsWith('..') ? frame.file : relative });
}

/** The message for an API that the program is calling. */
export function notSimulated(api: string): string {
  const where = callerPosition(captureStack(50));
  return `${api}${where === undefined ? '' : `, used at ${where},`} is not simulated`;
}
