/**
 * Degrades links without cutting them: delay, jitter, packet loss, duplication or a bandwidth limit. A system
 * whose peers flap often behaves worse than one that has lost them. Client traffic is affected only if the
 * user aims at it.
 */
import {
  aboutEvery,
  aimedLinks,
  CLIENTS,
  CLIENTS_TARGET,
  type Context,
  clientLinks,
  type FaultParameter,
  type FaultParameters,
  flipFlop,
  type Invocation,
  LINK_PARAMETERS,
  type Link,
  type LinkShape,
  type LinksValue,
  linksIn,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  portOf,
  type Random,
  selectorsFrom,
  servingView,
  VICTIMS,
  victims,
} from '../src/index.ts';

const KINDS: Readonly<Record<string, string>> = {
  delay: 'up to 300 ms of added latency, as between continents',
  jitter: 'up to 400 ms of random variation in latency',
  loss: '1% to 50% packet loss',
  duplicate: 'messages are duplicated',
  rate: 'bandwidth is limited to between 20 KB/s and 1 MB/s',
  rough: 'a little of everything at once, as on a bad wireless link',
};

/** `Env` promises that messages arrive in order, so this kind applies only if the user or the target asks. */
const LATE_DUPLICATE = 'late-duplicate';
const LATE_DUPLICATE_MS = 1500;
const LATE_DUPLICATE_RATIOS = [0.3, 1] as const;

function lateDuplicates(duplicateDelayMs: number, random: Random): LinkShape {
  return { duplicateRatio: random.pick(LATE_DUPLICATE_RATIOS), duplicateDelayMs };
}

function drawShape({ targets, lateDuplicatesMs = 0 }: NemesisOptions, random: Random): LinkShape {
  if (lateDuplicatesMs > 0 && random.chance(0.5)) return lateDuplicates(lateDuplicatesMs, random);
  const kinds = targets.includes(LATE_DUPLICATE) ? { ...KINDS, [LATE_DUPLICATE]: '' } : KINDS;
  return shapeOf(random.pick(selectorsFrom(targets, kinds)), random);
}

function shapeOf(kind: string, random: Random): LinkShape {
  switch (kind) {
    case 'delay':
      return { delayMs: random.pick([20, 80, 150, 300]) };
    case 'jitter':
      return { jitterMs: random.pick([20, 100, 400]) };
    case 'loss':
      return { lossRatio: random.pick([0.01, 0.05, 0.2, 0.5]) };
    case 'duplicate':
      return { duplicateRatio: random.pick([0.05, 0.3, 1]) };
    case LATE_DUPLICATE:
      return lateDuplicates(LATE_DUPLICATE_MS, random);
    case 'rate':
      return { bytesPerSecond: random.pick([20_000, 100_000, 1_000_000]) };
    default:
      return { delayMs: 20, jitterMs: 60, lossRatio: 0.03, duplicateRatio: 0.03, bytesPerSecond: 500_000 };
  }
}

/** Long enough for a message to outlive a timeout, a lease or a term. */
const TRIGGERED_DELAYS_MS = [50, 250, 700, 2000] as const;

const DELAY_MS_MAX = 600_000;

type Direction = 'from' | 'to' | 'both';

/** Asymmetric faults matter: a leader that can send but not receive is hard to replace. */
const DIRECTIONS: readonly Direction[] = ['both', 'both', 'from', 'to'];

function linksOf(nodes: readonly NodeId[], all: readonly NodeId[], direction: Direction): Link[] {
  const isHit = ({ from, to }: Link) =>
    (direction !== 'to' && nodes.includes(from)) || (direction !== 'from' && nodes.includes(to));
  return all
    .flatMap((from) => all.map((to) => ({ from, to })))
    .filter((link) => link.from !== link.to && isHit(link));
}

const SHAPE_PARAMETERS: Readonly<Record<keyof LinkShape, FaultParameter>> = {
  delayMs: {
    unit: 'ms',
    alias: 'delay',
    min: 0,
    max: DELAY_MS_MAX,
    doc: 'added latency, in each direction that is affected',
  },
  jitterMs: {
    unit: 'ms',
    alias: 'jitter',
    min: 0,
    max: DELAY_MS_MAX,
    doc: 'maximum random latency on top of that',
  },
  lossRatio: { unit: 'ratio', alias: 'loss', min: 0, max: 1, doc: 'share of the packets that is lost' },
  duplicateRatio: { unit: 'ratio', alias: 'duplicates', min: 0, max: 1, doc: 'share that is duplicated' },
  duplicateDelayMs: {
    unit: 'ms',
    alias: 'duplicateDelay',
    min: 0,
    max: DELAY_MS_MAX,
    needs: 'net.late-duplicates',
    doc: 'a duplicate arrives up to this much later, after newer messages',
  },
  bytesPerSecond: { unit: 'bytes/s', alias: 'bandwidth', min: 1, doc: 'bandwidth of each link' },
};

/** Undefined if the user has given no size. */
function givenShape(parameters: FaultParameters): LinkShape | undefined {
  const given = Object.entries(parameters).filter(([name]) => name in SHAPE_PARAMETERS);
  return given.length === 0 ? undefined : Object.fromEntries(given);
}

function clientLinksOf(nodes: readonly NodeId[], direction: Direction): LinksValue['links'] {
  return clientLinks(nodes).filter(([from]) => direction !== (from === CLIENTS ? 'from' : 'to'));
}

function begin(options: NemesisOptions) {
  const { targets, parameters = {} } = options;
  const isForClients = targets.includes(CLIENTS_TARGET);
  return ({ cluster, random }: Context): Invocation => {
    const selector = random.pick(selectorsFrom(targets, VICTIMS));
    const target = isForClients ? CLIENTS_TARGET : selector;
    const nodes = victims(selector, isForClients ? servingView(cluster, options) : cluster, random);
    const all = cluster.nodes.map((node) => node.id);
    const direction = random.pick(DIRECTIONS);
    const links = isForClients
      ? clientLinksOf(nodes, direction)
      : linksOf(nodes, all, direction).map(({ from, to }) => [from, to]);
    const shape = givenShape(parameters) ?? drawShape(options, random);
    const aimed = aimedLinks(parameters, cluster);
    const value = aimed ? { ...aimed, shape } : { nodes, target, shape, links, ...portOf(parameters) };
    return { f: 'start-packet', value };
  };
}

const END: Invocation = { f: 'stop-packet', value: { nodes: [] } };

const packet: Nemesis = {
  name: 'packet',
  summary: 'adds delay, jitter, loss, duplication or a bandwidth limit to links',
  needs: ['net.shape'],
  nodesMin: 2,
  faults: [
    {
      begin: 'start-packet',
      end: 'stop-packet',
      kind: 'packet',
      strengths: ['delayMs', 'jitterMs', 'duplicateDelayMs'],
    },
  ],
  targets: {
    ...VICTIMS,
    ...KINDS,
    [LATE_DUPLICATE]: 'duplicates arrive up to 1.5 s later, after newer messages',
    [CLIENTS_TARGET]: 'the links between clients and nodes, and no others',
  },
  optInTargets: [CLIENTS_TARGET, LATE_DUPLICATE],
  targetNeeds: { [CLIENTS_TARGET]: 'net.clients', [LATE_DUPLICATE]: 'net.late-duplicates' },
  parameters: { ...SHAPE_PARAMETERS, ...LINK_PARAMETERS },
  problemWith: ({ duplicateDelayMs, duplicateRatio }) =>
    duplicateDelayMs !== undefined && duplicateRatio === undefined
      ? '"duplicateDelay" needs "duplicates"'
      : undefined,
  uses: ['net.clients'],
  aimedAt(nodes, cluster, options) {
    if (options?.targets.includes(CLIENTS_TARGET)) return { links: clientLinks(nodes) };
    const all = cluster.nodes.map((node) => node.id);
    return { links: linksOf(nodes, all, 'both').map(({ from, to }) => [from, to]) };
  },
  triggered: ({ node, links }, random) => ({
    nodes: [node],
    shape: { delayMs: random.pick(TRIGGERED_DELAYS_MS) },
    links: links.map(({ from, to }) => [from, to]),
  }),
  generator: (options) =>
    aboutEvery(
      options.intervalMs,
      flipFlop(begin(options), () => END),
    ),
  finalGenerator: () => END,
  invoke(op, cluster) {
    const net = cluster.faults.net!;
    if (op.f === 'stop-packet') return net.unshape!();
    const value = op.value as LinksValue & { readonly shape: LinkShape };
    return net.shape!(linksIn(value), value.shape);
  },
};

export default packet;
