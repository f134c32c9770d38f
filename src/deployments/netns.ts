/**
 * Real processes on this machine, each in its own network namespace. Faults are injected by the kernel, as on
 * hosts and in containers. Needs root.
 */
import { missingPrograms } from '../runtimes/host-programs.ts';
import type { Availability, Deployment } from './deployment.ts';
import {
  AGENT_CAPABILITIES,
  AgentBackend,
  OPT_IN_CAPABILITIES,
  SERVER_CAPABILITIES,
} from './linux/agent-backend.ts';
import { RealCluster } from './linux/cluster.ts';
import { LINK_CAPABILITIES } from './linux/links/protocol.ts';
import { checkBuilt } from './linux/paths.ts';
import { installHere } from './linux/server/install.ts';
import local from './local.ts';
import { NetnsMachines } from './netns/machines.ts';

/** Any port works: each node has its own namespace. */
const PORT = 7000;

async function available(): Promise<Availability> {
  if (process.platform !== 'linux')
    return { available: false, reason: 'only Linux has network namespaces; use --on docker' };
  const ofLocal = await local.available();
  if (!ofLocal.available) return ofLocal;
  if (process.getuid?.() !== 0)
    return { available: false, reason: 'it makes network namespaces, which only root may; use --on local' };
  const missing = missingPrograms(['ip', 'iptables', 'iptables-restore']);
  if (missing.length === 0) return { available: true };
  const reason = `install iproute2 and iptables: the deployment "netns" needs ${missing.join(' and ')}`;
  return { available: false, lacksProgram: true, reason };
}

const netns: Deployment = {
  name: 'netns',
  summary:
    "real processes on this machine, each in a network namespace, with the kernel's own faults: needs root",
  capabilities: ['net.partition', 'process.kill', 'process.pause', ...AGENT_CAPABILITIES],
  serverCapabilities: [...SERVER_CAPABILITIES, 'net.dns', ...LINK_CAPABILITIES],
  hasPrivateView: true,
  optInCapabilities: OPT_IN_CAPABILITIES,
  defaultRate: local.defaultRate,
  defaultThreadsPerNode: local.defaultThreadsPerNode,
  available,
  start(spec) {
    checkBuilt();
    return RealCluster.start(spec, async (backend) => {
      await installHere(backend);
      return AgentBackend.open(backend, { machines: await NetnsMachines.make(backend), port: PORT });
    });
  },
};

export default netns;
