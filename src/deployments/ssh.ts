/**
 * The user's own hosts, one per node, reached over SSH. They need only Linux and sshd: faultline uploads
 * itself, and leaves nothing behind but that cached copy.
 */
import type { Hosts } from '../core/hosts.ts';
import type { Availability, Deployment } from './deployment.ts';
import {
  AGENT_CAPABILITIES,
  AgentBackend,
  OPT_IN_CAPABILITIES,
  SERVER_CAPABILITIES,
} from './linux/agent-backend.ts';
import { RealCluster } from './linux/cluster.ts';
import { checkBuilt, HOST_PATH, isBuilt } from './linux/paths.ts';
import local from './local.ts';
import { HostSet } from './ssh/hosts.ts';
import { SshMachines } from './ssh/machines.ts';

function available(hosts?: Hosts): Availability {
  if (!isBuilt()) return { available: false, reason: `there is no ${HOST_PATH}; run "npm run build" first` };
  if (hosts !== undefined) return { available: true };
  return {
    available: false,
    reason: 'name its hosts, as in --nodes root@10.0.0.1,root@10.0.0.2,root@10.0.0.3',
  };
}

/** Cleans up after killed runs; resolves to one message per action. */
export async function healHosts(hosts: Hosts): Promise<string[]> {
  const set = await HostSet.open(hosts);
  try {
    const ready = await set.install();
    return ready.flatMap(({ host, healed }) => healed.map((line) => `${host.connection.name.host}: ${line}`));
  } finally {
    await set.close();
  }
}

const ssh: Deployment = {
  name: 'ssh',
  summary: 'your own hosts over SSH, with kernel-level faults; needs Linux, sshd and, for most faults, root',
  capabilities: ['net.partition', 'process.kill', 'process.pause', ...AGENT_CAPABILITIES],
  serverCapabilities: SERVER_CAPABILITIES,
  optInCapabilities: OPT_IN_CAPABILITIES,
  defaultRate: local.defaultRate,
  defaultThreadsPerNode: local.defaultThreadsPerNode,
  takesHosts: true,
  available,
  start(spec) {
    checkBuilt();
    return RealCluster.start(spec, async (backend) => {
      const machines = await SshMachines.make(backend);
      return AgentBackend.open(backend, { machines, port: machines.port });
    });
  },
};

export default ssh;
