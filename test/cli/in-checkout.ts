/** Runs commands in the root of the checkout, where the paths in its option files are valid. */
import { fileURLToPath } from 'node:url';
import { scratchDirectory } from '../setup/scratch.ts';
import { InProcessUser } from './in-process.ts';
import type { CliResult } from './user.ts';

class CheckoutUser extends InProcessUser {
  override readonly dir: string = fileURLToPath(new URL('../..', import.meta.url));
}

/** Runs `faultline WORDS` as an `InProcessUser` does, with a temporary runs directory. */
export function runInCheckout(words: string): Promise<CliResult> {
  return new CheckoutUser().run(`${words} --runs ${scratchDirectory('faultline-runs-')}`);
}
