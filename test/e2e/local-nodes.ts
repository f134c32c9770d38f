/** Runs a target's nodes as local processes, for tests that connect to them from outside. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ClusterFile } from '../../src/host/cluster-file.ts';
import type { Settings } from '../../src/index.ts';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';

const HOST = path.resolve('dist/src/host.js');

export interface LocalNodes {
  readonly directory: string;
  /** For external clients; see `ClusterFile`. */
  readonly clusterFile: string;
  readonly cluster: ClusterFile;
  stop(): Promise<void>;
}

export async function startNodes(options: {
  readonly target: string;
  readonly nodes: readonly string[];
  readonly settings: Settings;
}): Promise<LocalNodes> {
  const { target, nodes, settings } = options;
  const directory = await mkdtemp(path.join(tmpdir(), 'faultline-nodes-'));
  const ports = await freePorts(nodes.length);
  const addresses = Object.fromEntries(
    nodes.map((node, i) => [node, { host: '127.0.0.1', port: ports[i]! }]),
  );
  const targetPath = `dist/targets/${target}/index.js`;
  const cluster = { nodes, cluster: 'test', targetPath, settings, addresses };
  const clusterFile = path.join(directory, 'cluster.json');
  await writeFile(clusterFile, JSON.stringify(cluster));
  const running: ChildProcess[] = [];
  for (const id of nodes) {
    const dataDirectory = path.join(directory, id);
    await mkdir(dataDirectory);
    const spec = JSON.stringify({ ...cluster, id, dataDirectory, listen: addresses[id] });
    running.push(spawn(process.execPath, [HOST, spec], { stdio: ['pipe', 'ignore', 'inherit'] }));
  }
  const stop = async () => {
    for (const node of running) node.kill('SIGKILL');
    await rm(directory, { recursive: true, maxRetries: 3 });
  };
  return { directory, clusterFile, cluster, stop };
}
