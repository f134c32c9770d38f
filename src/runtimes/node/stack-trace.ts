/** Stack traces as a program sees them: positions in its source, and no frames of the simulator. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { captureStack, formatFrame, framesOf } from '../../core/stack.ts';
import { isProgramFile, sourcePosition, WRAPPER } from './loader/compile.ts';

const OWN_URL = new URL('../..', import.meta.url);
const OWN_PREFIXES = [OWN_URL.href, fileURLToPath(OWN_URL)];

export function prepareStackTrace(error: Error, sites: readonly NodeJS.CallSite[]): string {
  const frames = sites.flatMap((site) => {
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
