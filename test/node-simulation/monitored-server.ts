/** The tutorial's server, with a target that monitors its state. */
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';

export const TEST = 'test ./my-server.ts --on sim --no-report --time-limit 2 --recovery 1 --rate 20 --seed 1';
export const EXPORTING = `${tutorial.inMemory()}\nexport { registers };`;

export function userWith(monitor, server = EXPORTING, script = 'server.mjs') {
  const field = monitor && `invariants: (cluster) => (${monitor}),`;
  const target = tutorial.target().replace('ports:', `${field} ports:`).replace('server.mjs', script);
  return new InProcessUser({ [script]: server, 'my-server.ts': target });
}
