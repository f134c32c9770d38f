/** The other installation of faultline from which the nodes of a program on `Env` are upgraded. */
import { cpSync, existsSync, statSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import type { HostSpec } from '../../env/real/host-protocol.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { ModulePaths } from '../linux/modules.ts';
import { LOADER_FILES } from '../linux/paths.ts';

const HOST = 'dist/src/host.js';
/** What a node's process can load. */
const PARTS = ['package.json', 'dist/checkers', 'dist/src', 'dist/targets', 'dist/workloads'];

/** Copies its compiled files into the run directory, from where they reach the nodes' machines. */
export function previousInstallation(
  { needs, installation }: ClusterSpec,
  { targetPath, bugPath }: ModulePaths,
  runDir: string,
): { readonly installFolder?: string } {
  if (!needs.includes('process.upgrade')) return {};
  if (installation === undefined)
    throw new BadInputError(
      'bad-option',
      'the nemesis "upgrade" needs the faultline that the nodes start from: give --nemesis-option installation=DIR',
    );
  const from = resolve(installation);
  const bundled = [targetPath, bugPath ?? []].flat().filter((path) => !isAbsolute(path));
  const missing = [HOST, ...PARTS, ...bundled].find((path) => !existsSync(join(from, path)));
  if (missing !== undefined) {
    const message = `installation=${installation} must be a built faultline with this target`;
    throw new BadInputError('bad-installation', `${message}, but there is no ${join(from, missing)}`);
  }
  const installFolder = join(runDir, 'previous');
  const filter = (path: string): boolean => /\.js(on)?$/.test(path) || statSync(path).isDirectory();
  for (const part of PARTS) cpSync(join(from, part), join(installFolder, part), { recursive: true, filter });
  // The nodes of an older release have no loader.
  for (const file of LOADER_FILES.filter((each) => existsSync(join(from, each))))
    cpSync(join(from, file), join(installFolder, file));
  return { installFolder };
}

/** The entry point of a node that runs the previous version. `installFolder` is on the node's machine. */
export function entryPointOf(
  { versions }: BackendSpec,
  node: string,
  installFolder: string | undefined,
): Pick<HostSpec, 'entryPoint'> {
  const isPrevious = versions.isUpgrading && versions.indexOf(node) === 0;
  return isPrevious ? { entryPoint: `${installFolder}/${HOST}` } : {};
}
