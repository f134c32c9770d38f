/**
 * Kubernetes' exec cannot set environment variables, and the user's image may have neither a shell nor `env`.
 * So the sidecar copies its own `env` to the shared volume, with the loader and the libraries that it needs.
 */
import { chmodSync, copyFileSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { assert } from '../../../../core/errors.ts';
import { runCommand } from '../../../linux/agent/run-command.ts';
import { SHARED_DIRECTORY } from '../protocol.ts';

const ENV = '/usr/bin/env';
const DIRECTORY = `${SHARED_DIRECTORY}/launcher`;

/** Resolves to the command that runs the copy. */
export async function installLauncher(): Promise<string[]> {
  // With this variable, the loader lists the libraries as `ldd` does, and runs nothing.
  const listing = await runCommand([ENV], { environment: { LD_TRACE_LOADED_OBJECTS: '1' } });
  const libraries = [...listing.matchAll(/(\/\S+) \(0x/g)].map(([, path]) => path!);
  const loader = libraries.find((path) => basename(path).startsWith('ld-'));
  assert(loader !== undefined, `${ENV} of the node image has no dynamic loader`);
  mkdirSync(DIRECTORY, { recursive: true });
  chmodSync(DIRECTORY, 0o755);
  for (const path of [ENV, ...libraries]) {
    copyFileSync(path, copyOf(path));
    chmodSync(copyOf(path), 0o755);
  }
  return [copyOf(loader), '--library-path', DIRECTORY, copyOf(ENV)];
}

function copyOf(path: string): string {
  return join(DIRECTORY, basename(path));
}
