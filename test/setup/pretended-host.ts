/**
 * The machine that the product sees in the default tier, whatever the real one has. It has the tracer, Node
 * and the programs that a test file pretends to install. None of them can be run.
 */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { hostPrograms } from '../../src/runtimes/host-programs.ts';
import { tracerHost } from '../../src/runtimes/native/tracer/addon.ts';

const OWN_DIRECTORIES = [path.resolve(import.meta.dirname, '../..'), tmpdir(), realpathSync(tmpdir())];
const PATH_DIRECTORIES = (process.env.PATH ?? '').split(path.delimiter).map((each) => path.resolve(each));
const SYSTEM_PROGRAM = /^\/(usr|opt|s?bin|snap|nix)\//;

let installed: readonly string[] = [];

/** The product finds these programs, and no others, until the next call or the end of the test file. */
export function pretendInstalled(...programs: readonly string[]): void {
  installed = ['node', ...programs];
}

/** Whether a path is part of the project or of a test's temporary files. */
export function isOwnFile(file: string): boolean {
  return OWN_DIRECTORIES.some((own) => `${file}${path.sep}`.startsWith(`${own}${path.sep}`));
}

/** Whether a path is where the real machine would have an installed program. */
export function isHostProgram(file: string): boolean {
  if (!SYSTEM_PROGRAM.test(file) && !PATH_DIRECTORIES.includes(path.dirname(file))) return false;
  // The project itself may be below /usr or /opt, where Node looks for its packages in each parent directory.
  const parent = file.replace(/\/(node_modules(\/.*)?|[^/]*\.json)$/, '');
  return !isOwnFile(file) && !OWN_DIRECTORIES.some((own) => own.startsWith(`${parent}${path.sep}`));
}

const { firstExecutable } = hostPrograms;

/** A test's own executables are still found on the disk. */
export function usePretendedHost(): void {
  pretendInstalled();
  hostPrograms.firstExecutable = (candidates) => {
    const name = candidates.map((file) => path.basename(file)).find((each) => installed.includes(each));
    return firstExecutable(candidates.filter(isOwnFile)) ?? (name && `/pretended/${name}`);
  };
  tracerHost.platform = () => 'linux x64';
  tracerHost.isBuilt = () => true;
  process.env.DOCKER_HOST = `unix://${path.join(tmpdir(), 'faultline-absent-engine.sock')}`;
}
