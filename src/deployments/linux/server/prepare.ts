/**
 * Initializes a server's empty data directory from `files` and `prepare`. A marker file records completion;
 * without it, the directory is cleared and initialized again.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { runCommand } from '../agent/run-command.ts';
import { isOpen } from './process.ts';
import { environmentOf, NO_PORT, prepareTimeoutMs, type ServerSpec } from './spec.ts';
import { serverWrapper } from './wrapper.ts';

const MARK = '.prepared';

export async function prepareServer(spec: ServerSpec, wrapper: readonly string[]): Promise<void> {
  const { id, dataDirectory, command, listen, user } = spec;
  if (listen.port !== NO_PORT && (await isOpen(listen)))
    throw new FaultlineError(
      'node-died',
      `node ${id} cannot be started: port ${listen.port} is already in use on ${listen.host}`,
    );
  if (existsSync(join(dataDirectory, MARK))) return;
  for (const name of readdirSync(dataDirectory)) rmSync(join(dataDirectory, name), { recursive: true });
  for (const [name, text] of Object.entries(command.files ?? {}))
    writeDurably(join(dataDirectory, name), text);
  try {
    if (user !== undefined) await runCommand(['chown', '-R', `${user.uid}:${user.gid}`, dataDirectory]);
    for (const argv of command.prepare ?? [])
      await runCommand([...wrapper, ...serverWrapper(spec), ...argv], {
        cwd: dataDirectory,
        environment: environmentOf(spec),
        timeoutMs: prepareTimeoutMs(spec),
      });
  } catch (error) {
    throw new FaultlineError('node-died', `node ${id} could not be prepared: ${messageOf(error)}`, error);
  }
  writeDurably(join(dataDirectory, MARK), '');
}

/** Synced, so that a simulated power failure cannot take the server's configuration. */
function writeDurably(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  const file = openSync(path, 'w');
  writeSync(file, text);
  fsyncSync(file);
  closeSync(file);
  const directory = openSync(dirname(path), 'r');
  fsyncSync(directory);
  closeSync(directory);
}
