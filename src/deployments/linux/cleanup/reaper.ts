/**
 * The reaper: `node reaper.js DIRECTORY...` cleans up after killed agents and removes their node
 * directories. It skips a directory whose agent is alive, and prints one line per action.
 */
import { rmSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { healLeftovers, isLeftBehind } from './leftovers.ts';

/** Null where nothing was left behind. */
function sweep(directory: string): string[] | null {
  try {
    return isLeftBehind(directory, 'node') ? healLeftovers(directory, 'node') : null;
  } catch (error) {
    // A later version of faultline may be running there.
    if (error instanceof FaultlineError && error.code === 'newer-run') return null;
    // A power failure can tear the file; nothing that it listed survived the reboot.
    return [messageOf(error)];
  }
}

for (const directory of process.argv.slice(2)) {
  const done = sweep(directory);
  if (done === null) continue;
  rmSync(directory, { recursive: true, force: true });
  process.stdout.write([...done, `removed ${directory}`, ''].join('\n'));
}
