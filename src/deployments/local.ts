/**
 * Real processes on this machine, with real signals and files, and TCP over loopback through fault proxies.
 * Needs no privileges or setup.
 */

import { missingPrograms } from '../runtimes/host-programs.ts';
import { isServer } from '../target/kinds.ts';
import type { Availability, Deployment } from './deployment.ts';
import { DEPLOY_CAPABILITIES, SERVER_DEPLOY_CAPABILITIES } from './deploys/stops.ts';
import { RealCluster } from './linux/cluster.ts';
import { checkBuilt, HOST_PATH, isBuilt } from './linux/paths.ts';
import { hasProc } from './linux/ps.ts';
import { LocalBackend } from './local/backend.ts';
import { LocalServerBackend } from './local/server-backend.ts';

export { healLeftovers } from './linux/cleanup/leftovers.ts';

/**
 * Also what the container deployments need of the control node. Their targets may not run in the simulator.
 */
function available(): Availability {
  if (process.platform === 'win32')
    return {
      available: false,
      reason: 'it needs POSIX signals, as on Linux and macOS; run faultline in WSL 2',
    };
  if (!hasProc() && missingPrograms(['ps']).length > 0)
    return {
      available: false,
      lacksProgram: true,
      reason: 'install ps: faultline finds the processes of nodes with it',
    };
  if (!isBuilt()) return { available: false, reason: `there is no ${HOST_PATH}; run "npm run build" first` };
  return { available: true };
}

const local: Deployment = {
  name: 'local',
  summary: 'real processes on this machine: no root, no set-up, but no partitions between servers',
  capabilities: ['net.partition', 'net.shape', 'process.kill', 'process.pause', ...DEPLOY_CAPABILITIES],
  // No partitions: on loopback, a packet's source address does not identify the node that sent it.
  serverCapabilities: [
    'process.kill',
    'process.pause',
    ...SERVER_DEPLOY_CAPABILITIES,
    'clock.skew',
    'disk.loss',
    'node.exec',
    'membership',
    'maintenance',
  ],
  defaultRate: 10_000,
  defaultThreadsPerNode: 20,
  runsMaelstromNodes: true,
  available,
  async start(spec) {
    checkBuilt();
    const { target } = spec;
    if (target.kind === 'maelstrom') {
      const { LocalMaelstromBackend } = await import('./maelstrom/local-backend.ts');
      return RealCluster.start(spec, (backend) => LocalMaelstromBackend.open(backend, target));
    }
    return RealCluster.start(spec, (backend) =>
      isServer(backend.target) ? LocalServerBackend.open(backend) : LocalBackend.open(backend),
    );
  },
};

export default local;
