/**
 * Client programs cannot use the redirect of the control process, so they get the nodes' ports on loopback.
 */
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { isServer } from '../../target/kinds.ts';
import { clientNodesOf, type ServerNode } from '../../target/server-target.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { portsOf, type ServerMachine, serverNodes } from '../linux/server/nodes.ts';
import { isOpen } from '../linux/server/process.ts';
import { reserveLoopbackHosts } from '../local/loopback-hosts.ts';
import { PortForward } from './tunnel/port-forward.ts';

export interface ProgramPorts {
  /** Where client programs reach the nodes of the client role. */
  readonly hosts: ReadonlyMap<NodeId, string>;
  close(): void;
}

/** Undefined if the clients run in the control process. By default the target declares the ports. */
export async function openProgramPorts(
  spec: BackendSpec,
  machines: readonly ServerMachine[],
  portsAt: (node: ServerNode) => readonly number[] = (node) => portsOf(spec, node),
): Promise<ProgramPorts | undefined> {
  const { target, workload, events } = spec;
  if (!isServer(target) || typeof target.clients[workload] === 'function') return undefined;
  const ids = clientNodesOf(target, spec.nodes.length);
  const nodes = serverNodes(spec, machines).filter(({ id }) => ids.includes(id));
  const loopback = await reserveLoopbackHosts(nodes.length, 'or write the client as a function');
  const hosts = new Map(nodes.map(({ id }, i) => [id, loopback.hosts[i]!]));
  const forwards: PortForward[] = [];
  const close = (): void => {
    for (const forward of forwards) forward.close();
    loopback.release();
  };
  try {
    for (const node of nodes)
      for (const port of portsAt(node)) {
        const [from, to] = [hosts.get(node.id)!, node.host].map((host) => ({ host, port }));
        // On BSD, a listener on one address would shadow another server's on all addresses.
        if (await isOpen(from!)) throw new Error(`another server listens on ${from!.host}:${port}`);
        const forward = new PortForward({ from: from!, to: to!, onFailure: events.onFailure });
        forwards.push(forward);
        await forward.listen();
      }
  } catch (error) {
    close();
    const message = `client programs need the nodes' ports on a loopback address: ${messageOf(error)}`;
    throw new BadInputError('port-in-use', message, error);
  }
  return { hosts, close };
}
