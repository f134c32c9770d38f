/**
 * The options that name SSH hosts and how to log in. Secrets come from the environment, so that neither the
 * process list nor a stored run shows them.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { Hosts } from '../../core/hosts.ts';
import type { OptionSpecs, Options } from './option.ts';

const SSH = 'ssh';
/** Distinguishes host names from a count: a list, a user, a port or an address. */
const NAMES = /[,@:]|\..*\./;

export const HOST_OPTIONS = {
  'nodes-file': { takes: 'FILE', doc: 'Hosts, one per line, in place of --nodes' },
  username: { takes: 'NAME', doc: 'User name for hosts that do not give one (default: root)' },
  'ssh-private-key': {
    takes: 'FILE',
    doc: 'Key to log in with (default: ssh-agent, then the default key files; FAULTLINE_SSH_PASSWORD works too)',
  },
  'jump-host': { takes: 'HOST', doc: 'Jump host, such as admin@gate.example.org' },
  sudo: { doc: 'Become root with sudo, which must not ask for a password' },
  'known-hosts': { takes: 'FILE', doc: 'Known hosts file (default: those that ssh uses)' },
  'no-strict-host-key-checking': {
    doc: 'Accept any host key, which allows man-in-the-middle attacks',
  },
} as const satisfies OptionSpecs;

/** Undefined if no hosts were given. Throws `BadInputError`. */
export function hostsInput(options: Options): Hosts | undefined {
  if (options.text('on') === SSH) return hostsOf(options);
  const named = NAMES.test(options.text('nodes') ?? '') ? 'nodes' : strayOption(options);
  if (named === undefined) return undefined;
  throw new BadInputError('bad-option', `--${named}: hosts are for --on ${SSH}; add that`);
}

/** The hosts that `--nodes` or `--nodes-file` name. */
export function hostsOf(options: Options): Hosts | undefined {
  const names = namesOf(options);
  const stray = strayOption(options);
  if (names === undefined && stray !== undefined)
    throw new BadInputError(
      'bad-option',
      `--${stray}: name the hosts too, as in --nodes root@10.0.0.1,10.0.0.2`,
    );
  if (names === undefined) return undefined;
  const file = (name: string) => {
    const path = options.text(name);
    return path === undefined ? undefined : resolve(path);
  };
  const given = {
    username: options.text('username'),
    privateKey: file('ssh-private-key'),
    jumpHost: options.text('jump-host'),
    sudo: options.flag('sudo') || undefined,
    knownHosts: file('known-hosts'),
    trustAnyone: options.flag('no-strict-host-key-checking') || undefined,
  };
  const present = Object.entries(given).filter(([, value]) => value !== undefined);
  return { names, ...(Object.fromEntries(present) as Partial<Hosts>) };
}

function strayOption(options: Options): string | undefined {
  return Object.keys(HOST_OPTIONS).find((name) => options.has(name));
}

/** A number is a node count, not a host. */
function namesOf(options: Options): string[] | undefined {
  const file = options.text('nodes-file');
  if (file === undefined) return isCount(options.text('nodes')) ? undefined : options.list('nodes');
  if (options.has('nodes')) throw new BadInputError('bad-option', 'give --nodes or --nodes-file, not both');
  const names = linesOf(file);
  if (names.length > 0) return names;
  throw new BadInputError('bad-option', `--nodes-file: there is no host in ${file}`);
}

function isCount(text: string | undefined): boolean {
  return text === undefined || Number.isFinite(Number(text));
}

function linesOf(file: string): string[] {
  try {
    const lines = readFileSync(file, 'utf8').split('\n');
    return lines.map((line) => line.replace(/#.*/, '').trim()).filter((line) => line !== '');
  } catch (thrown) {
    const message = `--nodes-file: cannot read ${file}: ${messageOf(thrown)}`;
    throw new BadInputError('no-such-file', message, thrown);
  }
}
