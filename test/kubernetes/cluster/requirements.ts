/** What the confined cluster needs from the machine. `.ci/run all` installs it. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { execaSync } from 'execa';

/** The programs that may be installed where the cluster's user cannot read them, as in a home directory. */
export const NODE_PROGRAMS = [
  'containerd',
  'containerd-shim-runc-v2',
  'coredns',
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
  'kubectl',
  'kubelet',
  'runc',
];
const HOST_PROGRAMS = ['catatonit', 'ctr', 'docker', 'ip', 'iptables', 'openssl', 'setpriv', 'unshare'];
export const CNI_PLUGINS = '/usr/lib/cni';

export function findProgram(name: string): string | undefined {
  const candidates = (process.env.PATH ?? '').split(path.delimiter).map((each) => path.join(each, name));
  const found = candidates.find((file) => existsSync(file));
  return found && realpathSync(found);
}

/** Where cgroup v2 is mounted. */
export function unifiedHierarchy(): string | undefined {
  return /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
}

/** Why the cluster cannot run on this machine, if it cannot. */
export function findObstacle(): string | undefined {
  if (process.platform !== 'linux' || process.getuid!() !== 0) return 'it needs Linux and root';
  const missing = [...NODE_PROGRAMS, ...HOST_PROGRAMS].filter((name) => findProgram(name) === undefined);
  if (!existsSync(path.join(CNI_PLUGINS, 'ptp'))) missing.push('the CNI plug-ins');
  if (missing.length > 0) return `it needs ${missing.join(', ')}`;
  if (unifiedHierarchy() === undefined) return 'it needs cgroup v2';
  if (execaSync('unshare', ['--user', 'true'], { reject: false }).failed) return 'it needs user namespaces';
  if (execaSync('docker', ['version'], { reject: false }).failed) return 'it needs a Docker engine';
  return undefined;
}
