/** How the command-line entry points of this directory fail. */
import { messageOf } from '../core/errors.ts';

export function exitWith(error: unknown): never {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exit(1);
}
