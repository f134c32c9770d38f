/** Chooses the links that a network fault affects, and records them in the fault's operation. */
import { CLIENTS, type Link } from '../cluster.ts';
import type { ClusterView } from '../context.ts';
import type { NodeId } from '../node.ts';
import type { FaultParameter, FaultParameters } from './parameters.ts';

/** The parameters that aim a network fault. */
export const LINK_PARAMETERS: Readonly<Record<string, FaultParameter>> = {
  from: { unit: 'nodes', doc: 'the senders: nodes, roles or `clients`' },
  to: { unit: 'nodes', doc: 'the receivers: nodes, roles or `clients`' },
  port: {
    unit: 'integer',
    min: 1,
    max: 65_535,
    needs: 'net.ports',
    doc: 'only traffic to or from this port',
  },
};

/** The fields of an operation's value that name its links. */
export interface LinksValue {
  /** For reports. */
  readonly nodes: readonly NodeId[];
  readonly links: readonly (readonly [from: NodeId, to: NodeId])[];
  readonly port?: number;
}

/** The links that `from` and `to` name; an omitted end stands for every node. Undefined if neither is set. */
export function aimedLinks(parameters: FaultParameters, cluster: ClusterView): LinksValue | undefined {
  const { from, to } = parameters as { readonly from?: readonly NodeId[]; readonly to?: readonly NodeId[] };
  if (from === undefined && to === undefined) return undefined;
  const all = cluster.nodes.map(({ id }) => id);
  const links = (from ?? all)
    .flatMap((sender) => (to ?? all).map((receiver) => [sender, receiver] as const))
    .filter(([sender, receiver]) => sender !== receiver);
  const named = [...new Set([...(from ?? []), ...(to ?? [])])].filter((node) => node !== CLIENTS);
  return { nodes: named.length > 0 ? named : all, links, ...portOf(parameters) };
}

/** The `port` field of a `LinksValue`, to spread into it. */
export function portOf({ port }: FaultParameters): Pick<LinksValue, 'port'> {
  return typeof port === 'number' ? { port } : {};
}

export function linksIn({ links, port }: Omit<LinksValue, 'nodes'>): Link[] {
  return links.map(([from, to]) => (port === undefined ? { from, to } : { from, to, port }));
}
