/** Faults of the simulated kernel's connections and name lookups. */
import {
  CLIENTS,
  type ConnectionFaults,
  type DnsFaults,
  type Link,
  type ProxyFaults,
} from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import { DeadEndProxy } from '../../../sim/kernel/net/dead-end-proxy.ts';
import type { ConnectionFilter } from '../../../sim/kernel/net/middlebox.ts';
import type { Network } from '../../../sim/kernel/net/stack.ts';
import type { Machine } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** `clients` is the machine on which all clients run. */
export function simConnectionFaults(
  world: SimWorld,
  { middlebox }: Network,
  clients: Machine,
): ConnectionFaults {
  const machineOf = (id: NodeId): Machine => (id === CLIENTS ? clients : world.machine(id));
  const filtersOf = (links: readonly Link[]): ConnectionFilter[] =>
    links.map(({ from, to, port }) => ({ machines: [machineOf(from), machineOf(to)], port }));
  return {
    reset(links) {
      const count = middlebox.reset(filtersOf(links));
      return { count, evidence: { links: links.length, connectionsReset: count } };
    },
    resetResponses(links) {
      middlebox.resetResponses(filtersOf(links));
      return { count: 0, evidence: { links: links.length } };
    },
    stopResets() {
      const count = middlebox.stopResets();
      return { count, evidence: count > 0 ? { connectionsReset: count } : {} };
    },
    drop(links) {
      const count = middlebox.drop(filtersOf(links));
      return { count, evidence: { links: links.length, connectionsDropped: count } };
    },
    stopDrops() {
      const count = middlebox.stopDrops();
      return { count, evidence: count > 0 ? { connectionsDropped: count } : {} };
    },
  };
}

export function simProxyFaults(world: SimWorld, network: Network, clients: Machine): ProxyFaults {
  const machineOf = (id: NodeId): Machine => (id === CLIENTS ? clients : world.machine(id));
  const { proxies } = network.middlebox;
  return {
    fail(links, outage) {
      let count = 0;
      for (const { from, to, port } of links) {
        const proxy = new DeadEndProxy(network.stackOf(machineOf(to)), machineOf(from), port, outage);
        proxies.push(proxy);
        count += proxy.start();
      }
      return { count, evidence: { links: links.length, connectionsEnded: count } };
    },
    heal() {
      const count = proxies.reduce((sum, { acceptedCount }) => sum + acceptedCount, 0);
      for (const proxy of proxies.splice(0)) proxy.stop();
      return { count, evidence: { connectionsAccepted: count } };
    },
  };
}

export function simDnsFaults(world: SimWorld, network: Network): DnsFaults {
  const resolverOf = (node: NodeId) => network.stackOf(world.machine(node)).resolver;
  return {
    fail(nodes, failure) {
      for (const node of nodes) resolverOf(node).fail(failure);
      return { count: 0, evidence: {} };
    },
    heal(nodes) {
      const count = nodes.reduce((sum, node) => sum + resolverOf(node).heal(), 0);
      return { count, evidence: { lookupsFailed: count } };
    },
  };
}
