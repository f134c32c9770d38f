/** The tutorial's server with a test's code in front of it, and the command that simulates it. */
import { User } from '../cli/user.ts';
import { tutorial } from '../e2e/tutorial.ts';

export const TEST = 'test ./my-server.ts --on sim --time-limit 2 --rate 20 --seed 1 --no-report';

export const userWith = (code: string) =>
  new User({ 'server.mjs': `${code}\n${tutorial.inMemory()}`, 'my-server.ts': tutorial.target() });
