/** Shows a report with the program that the desktop has for its type. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { messageOf } from '../core/errors.ts';
import type { Terminal } from './terminal.ts';

/** Without a desktop environment, `xdg-open` runs until the browser ends. One that fails does so at once. */
const FAILURE_WAIT_MS = 2000;

/** Returns false, after a note, if the report could not be opened. */
export async function openReport(file: string, terminal: Terminal): Promise<boolean> {
  const problem = await runOpener(process.platform === 'darwin' ? 'open' : 'xdg-open', file);
  if (problem === undefined) return true;
  terminal.note(`faultline: ${problem}; open the report in a browser, or run "faultline serve"`);
  return false;
}

/** Returns the problem, if there is one. */
async function runOpener(opener: string, file: string): Promise<string | undefined> {
  // An absolute path cannot be taken for an option or a URL. The browser must outlive this process.
  const child = spawn(opener, [resolve(file)], { detached: true, stdio: 'ignore' });
  try {
    const [code, signal] = await once(child, 'exit', { signal: AbortSignal.timeout(FAILURE_WAIT_MS) });
    return code === 0 ? undefined : `${opener} ended with ${signal ?? `exit code ${code}`}`;
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'ABORT_ERR') return undefined;
    return code === 'ENOENT' ? `${opener} is not installed` : `${opener} did not start: ${messageOf(thrown)}`;
  } finally {
    child.unref();
  }
}
