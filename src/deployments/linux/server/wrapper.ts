/**
 * The commands that wrap a server's programs. A program that refuses to run as root gets a user namespace in
 * which it has another uid; outside the namespace it is still root, and so are its files.
 */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { missingPrograms } from '../../../runtimes/host-programs.ts';
import { workingDirectory } from '../../server/working-directory.ts';
import type { ServerSpec } from './spec.ts';

const FIRST_USER_ID = 1000;
const NOBODY_ID = 65_534;
/** The kernel kills the program when its parent dies, even while it is stopped. */
const DIES_WITH_PARENT = ['setpriv', '--pdeathsig', 'KILL'] as const;

/** Only the real root can enter the data directory by its path, so this precedes the user namespace. */
const ENTER = 'cd "$1" && shift && exec "$@"';
/**
 * $1: a directory to hide, $2: the data directory below it, which is mounted again at the same path, $3: the
 * working directory.
 */
const REMOUNT = `
mount -n -t tmpfs -o mode=755 tmpfs "$1" && mkdir -p "$2" && mount -n --no-canonicalize --rbind . "$2" &&
cd "$3" && shift 3 && exec "$@"`;

export function serverWrapper({ command, user, dataDirectory }: ServerSpec): readonly string[] {
  const mustHide = command.refusesRoot === true && (user?.uid ?? process.getuid?.()) === 0;
  return [
    ...(mustHide ? [...keepReachable(command, dataDirectory), ...asUnprivilegedUser()] : []),
    // Last, because a change of credentials clears the parent-death signal.
    ...(missingPrograms(['setpriv']).length === 0 ? DIES_WITH_PARENT : []),
  ];
}

/** PostgreSQL needs a uid that has a name, and a new machine or container may have no ordinary user. */
function asUnprivilegedUser(): string[] {
  const users = existsSync('/etc/passwd') ? readFileSync('/etc/passwd', 'utf8').split('\n') : [];
  const id = users.some((line) => Number(line.split(':')[2]) === FIRST_USER_ID) ? FIRST_USER_ID : NOBODY_ID;
  return ['unshare', '--user', `--map-user=${id}`, `--map-group=${id}`];
}

/**
 * In the user namespace, root cannot bypass the permissions of other users' directories, such as a home with
 * mode 0750 under sudo. A server below one cannot reach its working directory by its absolute path;
 * PostgreSQL then stays in its bin directory and creates its data there. A private mount makes that path
 * reachable.
 */
function keepReachable(command: ServerSpec['command'], dataDirectory: string): string[] {
  const path = realpathSync(dataDirectory);
  let outermostClosed: string | undefined;
  for (let dir = dirname(path); dir !== '/'; dir = dirname(dir)) {
    const { uid, gid, mode } = statSync(dir);
    const searchBit = uid === 0 ? 0o100 : gid === 0 ? 0o010 : 0o001;
    if ((mode & searchBit) === 0) outermostClosed = dir;
  }
  if (outermostClosed === undefined) return [];
  const { cwd } = workingDirectory(command, path);
  const unshare = ['unshare', '--user', '--map-root-user', '--mount'];
  return ['sh', '-c', ENTER, 'sh', path, ...unshare, 'sh', '-c', REMOUNT, 'sh', outermostClosed, path, cwd];
}
