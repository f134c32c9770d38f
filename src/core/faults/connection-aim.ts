/** Chooses the connections of a fault: those of some nodes to their peers, their clients or both. */
import { CLIENTS } from '../cluster.ts';
import type { ClusterView, Context } from '../context.ts';
import type { NodeId } from '../node.ts';
import type { Random } from '../random.ts';
import { aimedLinks, type LinksValue, portOf } from './links.ts';
import type { Nemesis, NemesisOptions, TriggerAim } from './nemesis.ts';
import { selectorsFrom, VICTIMS, victims } from './victims.ts';

type Links = LinksValue['links'];

/** The target that aims a network fault at the links between clients and nodes. */
export const CLIENTS_TARGET = 'clients';
const PEERS_TARGET = 'peers';
/** Systems differ most in how their nodes reconnect, so most faults spare the clients. */
const WITH_CLIENTS_RATIO = 0.4;

/** Both directions between the clients and each of these nodes. */
export function clientLinks(nodes: readonly NodeId[]): Links {
  return nodes.flatMap((node) => [[CLIENTS, node] as const, [node, CLIENTS] as const]);
}

/** The nodes that clients connect to, if a fault may select any of them. */
export function servingView(cluster: ClusterView, { clientNodes }: NemesisOptions): ClusterView {
  const nodes = cluster.nodes.filter(({ id, isSpared }) => !isSpared && clientNodes?.includes(id) !== false);
  return nodes.length > 0 ? { nodes } : cluster;
}

/** One direction is enough, because a connection is on a link whichever end opened it. */
function peerLinks(nodes: readonly NodeId[], cluster: ClusterView): Links {
  const all = cluster.nodes.map(({ id }) => id);
  return nodes.flatMap((node, i) =>
    all.filter((other) => !nodes.slice(0, i + 1).includes(other)).map((other) => [node, other] as const),
  );
}

function linksOf(nodes: readonly NodeId[], cluster: ClusterView, options: NemesisOptions): Links {
  const { targets, capabilities = [] } = options;
  const [namesClients, namesPeers] = [targets.includes(CLIENTS_TARGET), targets.includes(PEERS_TARGET)];
  const hasClients = capabilities.includes('net.clients') && (namesClients || !namesPeers);
  return [
    ...(namesClients && !namesPeers ? [] : peerLinks(nodes, cluster)),
    ...(hasClients ? nodes.map((node) => [CLIENTS, node] as const) : []),
  ];
}

/** The value of the operation that injects the fault. */
export function chooseConnections(options: NemesisOptions, { cluster, random }: Context): LinksValue {
  const { targets, parameters = {} } = options;
  const aimed = aimedLinks(parameters, cluster);
  if (aimed !== undefined) return aimed;
  const isOpen = !targets.includes(CLIENTS_TARGET) && !targets.includes(PEERS_TARGET);
  const isOnlyClients = !isOpen && !targets.includes(PEERS_TARGET);
  const selector = random.pick(selectorsFrom(targets, VICTIMS));
  const nodes = victims(selector, isOnlyClients ? servingView(cluster, options) : cluster, random);
  const sparesClients = isOpen && cluster.nodes.length > 1 && !random.chance(WITH_CLIENTS_RATIO);
  const links = linksOf(nodes, cluster, sparesClients ? { ...options, targets: [PEERS_TARGET] } : options);
  const target = isOnlyClients ? CLIENTS_TARGET : selector;
  return { nodes, ...{ target }, links, ...portOf(parameters) };
}

/** Only the simulator has triggers, and it can fault the connections of clients. */
function triggered({ node, links }: TriggerAim, random: Random): Readonly<Record<string, unknown>> {
  const hasClients = links.length === 0 || random.chance(WITH_CLIENTS_RATIO);
  const ofPeers = links.map(({ from, to }) => [from, to]);
  return { nodes: [node], links: hasClients ? [...ofPeers, [CLIENTS, node]] : ofPeers };
}

/** What the nemeses of connections share. */
export const CONNECTION_AIM = {
  uses: ['net.clients'],
  endsTogether: true,
  nodesMin: 2,
  faultsClients: true,
  targets: {
    ...VICTIMS,
    [CLIENTS_TARGET]: 'only the connections between clients and nodes',
    [PEERS_TARGET]: 'only the connections between nodes',
  },
  optInTargets: [CLIENTS_TARGET, PEERS_TARGET],
  targetNodesMin: { [PEERS_TARGET]: 2 },
  targetNeeds: { [CLIENTS_TARGET]: 'net.clients' },
  aimedAt: (nodes, cluster, options) => ({
    links: linksOf(nodes, cluster, options ?? { intervalMs: 0, targets: [] }),
  }),
  triggered,
} as const satisfies Partial<Nemesis>;
