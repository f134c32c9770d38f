/**
 * The simulator: nodes, clients, network, disks and clocks in one process, on virtual time, from one seed.
 * Needs no set-up; every failure replays bit for bit.
 */

import type { Capability } from '../core/cluster.ts';
import { isNodeProgram } from '../core/maelstrom-command.ts';
import { SIMULATOR } from '../core/scenario.ts';
import { NODE_RUNTIME } from '../runtimes/node/index.ts';
import { isServer, type LoadedTarget } from '../target/kinds.ts';
import type { MaelstromTarget } from '../target/maelstrom-target.ts';
import type { ClusterSpec, Deployment } from './deployment.ts';
import { SimCluster } from './sim/cluster.ts';
import type { NodeSetParts } from './sim/node-set.ts';
import { loadRuntimes } from './sim/runtimes.ts';
import { hasNativeCommand, hasNativeServers, runsOnlyNode, whyNotSimulated } from './sim/server-support.ts';

const CAPABILITIES: readonly Capability[] = [
  'net.partition',
  'net.shape',
  'net.clients',
  'net.late-duplicates',
  'process.kill',
  'process.pause',
  'process.stop',
  'clock.skew',
  'disk.corrupt',
  'disk.full',
  'disk.slow',
  'disk.power-failure',
  'disk.crash-point',
  'disk.error',
];

/** Programs on `Env` exchange messages, and have no connections, ports or names. */
const OF_CONNECTIONS: readonly Capability[] = [
  'net.reset',
  'net.drop',
  'net.proxy',
  'net.dns',
  'net.ports',
  'net.steps',
];

const sim: Deployment = {
  name: SIMULATOR,
  summary: 'deterministic simulator in this process: virtual time, every failure replays',
  capabilities: CAPABILITIES,
  serverCapabilities: [
    ...CAPABILITIES,
    ...OF_CONNECTIONS,
    'disk.loss',
    'process.upgrade',
    'disk.file-calls',
    'process.stall',
    'node.exec',
    'membership',
    'maintenance',
  ],
  hasPrivateRoots: true,
  isolatesUserFilesFrom: 'all',
  runsComposeFiles: true,
  whyNotServer: (target) => whyNotSimulated(target)?.reason,
  commandProblem(target) {
    const obstacle = whyNotSimulated(target);
    return obstacle?.isInCommand || obstacle?.toInstall !== undefined ? obstacle : undefined;
  },
  isOptInFor: mayRunNatively,
  hasNativeServers,
  deterministic: true,
  defaultRate: 200,
  defaultThreadsPerNode: 2,
  available: () => ({ available: true }),
  runsMaelstromNodes: true,
  start(spec) {
    if (spec.target.kind === 'maelstrom') return startMaelstromNodes(spec, spec.target);
    if (spec.target.kind === 'compose') return startProject(spec);
    return spec.target.kind === 'server' ? startServers(spec, spec.target) : new SimCluster(spec);
  },
};

function mayRunNatively(target: LoadedTarget, workload: string): boolean {
  if (target.kind === 'maelstrom') return !isNodeProgram(target.maelstrom);
  if (target.kind === 'compose') return true;
  return isServer(target) && (typeof target.clients[workload] === 'object' || hasNativeCommand(target));
}

/** The kernel and the runtimes are large, and only servers need them. */
async function startServers(
  spec: ClusterSpec,
  target: LoadedTarget<'server' | 'compose'>,
): Promise<SimCluster> {
  const { ServerSystem } = await import('./sim/server-system.ts');
  const runtimes = await loadRuntimes(runsOnlyNode(target, spec) ? [NODE_RUNTIME] : undefined);
  return new SimCluster(spec, (world) => new ServerSystem(world, spec, runtimes));
}

async function startProject(spec: ClusterSpec): Promise<SimCluster> {
  const { ServerSystem } = await import('./sim/server-system.ts');
  const { SimProject } = await import('./sim/compose/project.ts');
  const { projectPlan } = await import('./sim/compose/project-plan.ts');
  const [plan, runtimes] = [await projectPlan(spec), await loadRuntimes()];
  const createNodes = (parts: NodeSetParts) => new SimProject(parts, plan);
  const cluster = new SimCluster(spec, (world) => new ServerSystem(world, spec, runtimes, createNodes));
  cluster.inputDigests = plan.inputs;
  return cluster;
}

async function startMaelstromNodes(spec: ClusterSpec, target: MaelstromTarget): Promise<SimCluster> {
  const { MaelstromSystem } = await import('./maelstrom/sim-system.ts');
  const runtimes = await loadRuntimes(isNodeProgram(target.maelstrom) ? [NODE_RUNTIME] : undefined);
  return new SimCluster(
    spec,
    (world, lateExits) => new MaelstromSystem(world, spec, target, runtimes, lateExits),
  );
}

export default sim;
