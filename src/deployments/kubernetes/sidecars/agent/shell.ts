/**
 * A test command is started by a shell, because Kubernetes' exec cannot set environment variables. For an
 * image without one, the sidecar copies its own to the shared volume, with the libraries that it needs.
 */
import { chmodSync, copyFileSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { assert } from '../../../../core/errors.ts';
import { runCommand } from '../../../linux/agent/run-command.ts';
import { SHARED_DIRECTORY } from '../protocol.ts';
import { existsIn } from './command-files.ts';

/** Unlike dash, bash passes on variables with names such as `node.name`. */
const BASH = '/bin/bash';
/** With these options, bash reads no startup file. */
const BASH_OPTIONS = ['--norc', '-p'];
const SH = '/bin/sh';
const DIRECTORY = `${SHARED_DIRECTORY}/shell`;

export class Shells {
  #copy: Promise<string[]> | undefined;

  /** The image's own shell is preferred, because the container may preload libraries that need its libc. */
  async commandIn(root: string): Promise<string[]> {
    if (existsIn(root, BASH)) return [BASH, ...BASH_OPTIONS];
    if (existsIn(root, SH)) return [SH];
    this.#copy ??= copyBash();
    return this.#copy;
  }
}

async function copyBash(): Promise<string[]> {
  // With this variable, the loader lists the libraries as `ldd` does, and runs nothing.
  const listing = await runCommand([BASH], { environment: { LD_TRACE_LOADED_OBJECTS: '1' } });
  const libraries = [...listing.matchAll(/(\/\S+) \(0x/g)].map(([, path]) => path!);
  const loader = libraries.find((path) => basename(path).startsWith('ld-'));
  assert(loader !== undefined, `${BASH} of the node image has no dynamic loader`);
  mkdirSync(DIRECTORY, { recursive: true });
  chmodSync(DIRECTORY, 0o755);
  for (const path of [BASH, ...libraries]) {
    copyFileSync(path, copyOf(path));
    chmodSync(copyOf(path), 0o755);
  }
  return [copyOf(loader), '--library-path', DIRECTORY, copyOf(BASH), ...BASH_OPTIONS];
}

function copyOf(path: string): string {
  return join(DIRECTORY, basename(path));
}
