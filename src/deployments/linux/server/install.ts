/**
 * Installs a missing server from Debian packages, locally or on a host, without starting its services: only a
 * run starts and stops servers.
 */
import { BadInputError, messageOf } from '../../../core/errors.ts';
import { installationOf } from '../../../target/server-target.ts';
import { runCommand } from '../agent/run-command.ts';
import type { BackendSpec } from '../backend.ts';

const INSTALL_MS_MAX = 600_000;

/**
 * A path may be a glob pattern, for programs in versioned directories, and `|` separates alternatives. Output
 * lines carry a prefix, because the shell's startup files may print anything.
 */
const MISSING = `
IFS='|'
for each; do
  for match in $each; do [ -x "$(command -v "$match")" ] && continue 2; done
  echo "missing:$each"
done`;

/**
 * policy-rc.d keeps the packages from starting their services, but not from enabling them at boot, so those
 * that were enabled by the installation are disabled again. An installed package may be the user's own
 * server, so it is neither upgraded by name nor removed for a conflict. Concurrent runs take turns.
 */
const INSTALL = `
command -v apt-get >/dev/null || { echo 'the machine has no apt-get' >&2; exit 1; }
[ "$(id -u)" = 0 ] || { echo 'only root may install packages' >&2; exit 1; }
exec 9>/run/faultline-install.lock && flock 9
policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
  trap 'rm -f $policy' EXIT
  trap 'exit 1' HUP INT TERM
  printf '#!/bin/sh\\nexit 101\\n' >$policy && chmod +x $policy
fi
enabled() { printf '%s\\n' /etc/systemd/system/*.wants/* /etc/rc2.d/S*; }
before=$(enabled)
apt-get update &&
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends --no-upgrade --no-remove "$@"
status=$?
enabled | grep -vxF "$before" | while read -r link; do
  [ -L "$link" ] || continue
  case $link in
    /etc/rc2.d/*) update-rc.d "\${link#/etc/rc2.d/S??}" disable >/dev/null 2>&1 ;;
    *) rm -f "$link" ;;
  esac
done
exit $status
`;

/** A machine on which scripts can be run. */
export interface Shell {
  /** Resolves to its standard output, and rejects if it fails. */
  run(script: string, args: readonly string[], options: { readonly timeoutMs: number }): Promise<string>;
}

type Wanted = Pick<BackendSpec, 'target' | 'onPhase'>;

/** Does nothing for a program on `Env`, or if all programs are installed. */
export async function installOn(shell: Shell, where: string, { target, onPhase }: Wanted): Promise<void> {
  const { programs = [], packages = [] } = installationOf(target);
  if (programs.length === 0 && packages.length > 0) {
    const message = `"${target.name}" has install.packages but no install.programs, which are needed to tell whether ${where} has them`;
    throw new BadInputError('not-installed', message);
  }
  const missing = await missingOn(shell, programs);
  if (missing === '') return;
  if (packages.length === 0)
    throw new BadInputError('not-installed', `install ${missing} on ${where}: "${target.name}" needs it`);
  const command = `"apt-get install ${packages.join(' ')}"`;
  onPhase?.(`installing ${packages.join(' and ')} on ${where}`);
  await shell.run(INSTALL, packages, { timeoutMs: INSTALL_MS_MAX }).catch((error) => {
    const reason = messageOf(error)
      .split('\n')
      .at(-1)!
      .replace(/^.*" failed: /, '');
    const advice = `install ${packages.join(' and ')} on ${where}`;
    const message = `${advice}: "${target.name}" needs ${missing}, and ${command} did not work: ${reason}`;
    throw new BadInputError('not-installed', message, error);
  });
  const still = await missingOn(shell, programs);
  if (still !== '')
    throw new BadInputError('not-installed', `install ${still} on ${where}: ${command} did not install it`);
}

const HERE: Shell = {
  run: (script, args, options) => runCommand(['sh', '-c', script, 'sh', ...args], options),
};

export function installHere(wanted: Wanted): Promise<void> {
  return installOn(HERE, 'this machine', wanted);
}

/** What the user must install so that this machine has all of a target's programs, if it lacks one. */
export async function toInstallHere(target: Wanted['target']): Promise<string | undefined> {
  const { programs = [], packages = [] } = installationOf(target);
  const missing = await missingOn(HERE, programs);
  return missing === '' ? undefined : packages.join(' and ') || missing;
}

async function missingOn(shell: Shell, programs: readonly string[]): Promise<string> {
  if (programs.length === 0) return '';
  const said = await shell.run(MISSING, programs, { timeoutMs: INSTALL_MS_MAX });
  return [...said.matchAll(/^missing:(.*)$/gm)]
    .map(([, program]) => program!.split('|').at(-1))
    .join(' and ');
}
