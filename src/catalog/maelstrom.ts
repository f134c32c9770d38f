/** Loads the target `maelstrom:PROGRAM`. Nothing is executed, and the program need not exist yet. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError } from '../core/errors.ts';
import type { MaelstromCommand } from '../core/maelstrom-command.ts';
import type { Workload } from '../core/workload.ts';
import { maelstromTarget } from '../runtimes/maelstrom/target.ts';
import type { MaelstromTarget } from '../target/maelstrom-target.ts';
import { importOwn } from './module.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));

export async function loadMaelstromTarget(name: string, command: MaelstromCommand): Promise<MaelstromTarget> {
  if (command.program === '')
    throw new BadInputError('missing-argument', "name the node's program, as in maelstrom:./node.js");
  const file = fileURLToPath(new URL(`../../workloads/maelstrom/workloads${EXTENSION}`, import.meta.url));
  return maelstromTarget(name, command, (await importOwn(file)).default as readonly Workload[]);
}
