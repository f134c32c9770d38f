/**
 * SSH hosts for tests. Each is a network namespace with its own sshd and host key, and two users: root and an
 * unprivileged one. They share this machine's programs, but not faultline's installation directory.
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Deployment } from '../../src/deployments/deployment.ts';
import type { BackendSpec } from '../../src/deployments/linux/backend.ts';
import { NetnsMachines } from '../../src/deployments/netns/machines.ts';
import netns from '../../src/deployments/netns.ts';
import ssh from '../../src/deployments/ssh.ts';
import type { Hosts, NodeId } from '../../src/index.ts';
import { until } from './echo-cluster.ts';

const SSHD = '/usr/sbin/sshd';
export const GUEST = 'guest';
const GUEST_ID = 23_456;

/** Why this machine cannot provide such hosts; undefined if it can. */
export async function whyNoHosts(): Promise<string | undefined> {
  const { available, reason } = await netns.available();
  if (!available) return `the hosts for it cannot be made: ${reason}`;
  return existsSync(SSHD) ? undefined : `there is no ${SSHD}; install openssh-server`;
}

/** The deployment with these hosts, as a scenario would configure it. */
export function sshOn(hosts: Hosts | undefined, reason?: string): Deployment {
  if (hosts === undefined)
    return { ...ssh, available: () => ({ available: false, ...(reason === undefined ? {} : { reason }) }) };
  return { ...ssh, available: () => ssh.available(hosts), start: (spec) => ssh.start({ ...spec, hosts }) };
}

interface Running {
  readonly address: string;
  readonly namespace: string;
  readonly directory: string;
  readonly sshd: ChildProcess;
}

export class SshHosts {
  readonly hosts: Hosts;
  readonly #directory: string;
  readonly #machines: NetnsMachines;
  readonly #running: readonly Running[];

  private constructor(directory: string, machines: NetnsMachines, running: readonly Running[]) {
    this.#directory = directory;
    this.#machines = machines;
    this.#running = running;
    const privateKey = join(directory, 'user');
    this.hosts = { names: running.map(({ address }) => address), privateKey, knownHosts: this.known({}) };
  }

  /** The host of the node `bare` has no Node installed. */
  static async start(nodes: readonly NodeId[], { bare }: { bare?: NodeId } = {}): Promise<SshHosts> {
    const directory = mkdtempSync(join(tmpdir(), 'faultline-sshd-'));
    // sshd reads the authorized keys as the user who logs in.
    chmodSync(directory, 0o755);
    mkdirSync('/run/sshd', { recursive: true });
    keyPair(join(directory, 'user'));
    keyPair(join(directory, 'stranger'));
    writeAccounts(directory);
    const spec = { nodes, token: randomUUID(), runDir: directory, target: {} };
    const machines = await NetnsMachines.make(spec as BackendSpec);
    const running = machines.all.map(({ node, host, namespace }) => {
      const own = join(directory, node);
      mkdirSync(own);
      keyPair(join(own, 'host'));
      writeFileSync(join(own, 'sshd_config'), configOf(directory, own, node === bare));
      return { address: host, namespace, directory: own, sshd: startSshd(directory, own, namespace) };
    });
    for (const { address } of running) await until(() => listens(address));
    return new SshHosts(directory, machines, running);
  }

  /** An unauthorized key. */
  get strangersKey(): string {
    return join(this.#directory, 'stranger');
  }

  /** A known_hosts file. A host named here is listed with another host's key, or not at all. */
  known(wrong: Readonly<Record<string, string | null>>): string {
    const lines = this.#running.flatMap(({ address }) => {
      const as = wrong[address] === undefined ? address : wrong[address];
      const other = this.#running.find((each) => each.address === as);
      return other === undefined
        ? []
        : [`${address} ${readFileSync(join(other.directory, 'host.pub'), 'utf8')}`];
    });
    const file = join(this.#directory, `known-${randomUUID()}`);
    writeFileSync(file, lines.join(''));
    return file;
  }

  /** What faultline has installed on the host for later runs. */
  installed(host: string): string[] {
    const { directory } = this.#running.find(({ address }) => address === host)!;
    return readdirSync(join(directory, 'cache', 'faultline'));
  }

  /** faultline's firewall rules on the hosts. */
  rules(): string[] {
    const all = this.#running.flatMap(({ namespace }) => inside(namespace, 'iptables-save'));
    return all.filter((line) => line.includes('FAULTLINE'));
  }

  /** Anything that a run may have left behind: firewall rules, processes and node directories. */
  leftovers(): string[] {
    const others = this.#running.flatMap(({ namespace, directory }) => [
      ...processesOf(directory),
      ...inside(namespace, 'find', directory, '-path', '*/runs/*', '-prune'),
    ]);
    return [...this.rules(), ...others];
  }

  /** Kills faultline's processes on the hosts, so that no agent can clean up. */
  killAll(): void {
    const lines = this.#running.flatMap(({ directory }) => processesOf(directory));
    const pids = lines.map((line) => line.split(' ')[0]!);
    // Some exit with others, before they are killed.
    spawnSync('kill', ['-9', ...pids], { stdio: 'ignore' });
  }

  async close(): Promise<void> {
    for (const { sshd } of this.#running) sshd.kill();
    await this.#machines.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function inside(namespace: string, ...argv: readonly string[]): string[] {
  const output = execFileSync('ip', ['netns', 'exec', namespace, ...argv], { encoding: 'utf8' });
  return output.split('\n').filter((line) => line !== '');
}

/** The pid and command line of each process started from faultline's directory on the host. */
function processesOf(directory: string): string[] {
  const lines = execFileSync('ps', ['-eo', 'pid,args'], { encoding: 'utf8' }).split('\n');
  return lines.filter((line) => line.includes(join(directory, 'cache'))).map((line) => line.trim());
}

function keyPair(file: string): void {
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', file]);
}

/** This machine's users plus one, visible only on the hosts. */
function writeAccounts(directory: string): void {
  const home = join(directory, 'home');
  mkdirSync(home);
  chownSync(home, GUEST_ID, GUEST_ID);
  const passwd = `${GUEST}:x:${GUEST_ID}:${GUEST_ID}::${home}:/bin/sh\n`;
  writeFileSync(join(directory, 'passwd'), readFileSync('/etc/passwd', 'utf8') + passwd);
  const shadow = `${GUEST}:*:19000:0:99999:7:::\n`;
  writeFileSync(join(directory, 'shadow'), readFileSync('/etc/shadow', 'utf8') + shadow, { mode: 0o600 });
}

function configOf(directory: string, own: string, isBare: boolean): string {
  const path = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
  if (isBare) writeFileSync(join(own, 'bare'), '');
  else path.unshift(dirname(process.execPath));
  return [
    `HostKey ${own}/host`,
    `AuthorizedKeysFile ${directory}/user.pub`,
    `PidFile ${own}/pid`,
    `SetEnv XDG_CACHE_HOME=${own}/cache PATH=${path.join(':')}`,
    'StrictModes no',
    'PermitRootLogin yes',
    'PasswordAuthentication no',
    'UsePAM no',
    '',
  ].join('\n');
}

/** These mounts are visible only in this command's mount namespace. */
function startSshd(directory: string, own: string, namespace: string): ChildProcess {
  const script = `
    mount --bind "$1/passwd" /etc/passwd && mount --bind "$1/shadow" /etc/shadow || exit 1
    if [ -e "$2/bare" ] && [ -e /usr/bin/node ]; then mount --bind /dev/null /usr/bin/node; fi
    exec ${SSHD} -D -f "$2/sshd_config" -E "$2/log"`;
  const argv = ['netns', 'exec', namespace, 'sh', '-c', script, 'sh', directory, own];
  return spawn('ip', argv, { stdio: 'ignore' });
}

function listens(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(22, host);
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}
