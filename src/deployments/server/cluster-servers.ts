/** `Cluster.servers`, on any deployment. It throws plain errors, which are the nemesis' mistakes. */
import type { NodeId } from '../../core/node.ts';
import type { ClusterServers, NodeExec } from '../../core/node-exec.ts';
import { type ServerNode, serverTarget } from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { definitionOf } from './definition.ts';
import type { ControlClock } from './timeout.ts';

const EXEC_TIMEOUT_MS = 30_000;

export interface ServersParts {
  readonly nodes: readonly ServerNode[];
  readonly exec: NodeExec | undefined;
  readonly clock: ControlClock;
}

export function clusterServers(spec: ClusterSpec, { nodes, exec, clock }: ServersParts): ClusterServers {
  const serverOf = (id: NodeId): ServerNode => {
    const node = nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}; the nodes are ${spec.nodes.join(', ')}`);
    return node;
  };
  return {
    addressOf(id) {
      const node = serverOf(id);
      return { host: node.host, ports: definitionOf(serverTarget(spec.target), node).ports ?? [] };
    },
    async exec(id, argv, { timeoutMs = EXEC_TIMEOUT_MS } = {}) {
      if (exec === undefined || !spec.needs.includes('node.exec'))
        throw new Error("a nemesis that runs commands must list 'node.exec' in its needs");
      if (!Array.isArray(argv) || argv.length === 0)
        throw new Error("a command is a list of words, such as ['sh', '-c', 'rm -r wal']");
      const stop = new AbortController();
      const cancel = clock.after(timeoutMs, () => stop.abort());
      try {
        return await exec(serverOf(id).id, argv.map(String), stop.signal);
      } finally {
        cancel();
      }
    },
  };
}
