/**
 * Makes links between nodes bad without cutting them: slow, uneven, lossy, narrow, or with messages that come
 * twice. A system that sees its peers come and go behaves worse than one that has lost them. Clients reach
 * every node as ever.
 */
import {
  aboutEvery,
  type Context,
  flipFlop,
  type Invocation,
  type Link,
  type LinkShape,
  type Nemesis,
  type NodeId,
  type Random,
  VICTIMS,
  victims,
  wordsFrom,
} from '../src/index.ts';

const TROUBLES: Readonly<Record<string, string>> = {
  delay: 'links to and from the nodes take up to 300 ms longer, as between continents',
  jitter: 'the links are fast at one moment and slow at the next',
  loss: 'the links lose a part of what is sent, from one in a hundred to half',
  duplicate: 'messages on the links arrive twice',
  rate: 'the links are narrow: 20 KB to 1 MB a second',
  rough: 'the links do a little of all that at once, as bad wireless ones do',
};

function shapeOf(trouble: string, random: Random): LinkShape {
  switch (trouble) {
    case 'delay':
      return { delayMs: random.pick([20, 80, 150, 300]) };
    case 'jitter':
      return { jitterMs: random.pick([20, 100, 400]) };
    case 'loss':
      return { lossRatio: random.pick([0.01, 0.05, 0.2, 0.5]) };
    case 'duplicate':
      return { duplicateRatio: random.pick([0.05, 0.3, 1]) };
    case 'rate':
      return { bytesPerSecond: random.pick([20_000, 100_000, 1_000_000]) };
    default:
      return { delayMs: 20, jitterMs: 60, lossRatio: 0.03, duplicateRatio: 0.03, bytesPerSecond: 500_000 };
  }
}

type Direction = 'from' | 'to' | 'both';

/** One direction alone is worth trying: a leader that is heard but does not hear is hard to get rid of. */
const DIRECTIONS: readonly Direction[] = ['both', 'both', 'from', 'to'];

function linksOf(nodes: readonly NodeId[], all: readonly NodeId[], direction: Direction): Link[] {
  const isHit = ({ from, to }: Link) =>
    (direction !== 'to' && nodes.includes(from)) || (direction !== 'from' && nodes.includes(to));
  return all
    .flatMap((from) => all.map((to) => ({ from, to })))
    .filter((link) => link.from !== link.to && isHit(link));
}

function begin(targets: readonly string[]) {
  return ({ cluster, random }: Context): Invocation => {
    const target = random.pick(wordsFrom(targets, VICTIMS));
    const nodes = victims(target, cluster, random);
    const all = cluster.nodes.map((node) => node.id);
    const links = linksOf(nodes, all, random.pick(DIRECTIONS)).map(({ from, to }) => [from, to]);
    const shape = shapeOf(random.pick(wordsFrom(targets, TROUBLES)), random);
    return { f: 'start-packet', value: { nodes, target, shape, links } };
  };
}

const END: Invocation = { f: 'stop-packet', value: { nodes: [] } };

const packet: Nemesis = {
  name: 'packet',
  summary: 'makes links between nodes slow, uneven, lossy or narrow, or doubles messages',
  needs: ['net.shape'],
  faults: [{ begin: 'start-packet', end: 'stop-packet', strengths: ['delayMs', 'jitterMs'] }],
  targets: { ...VICTIMS, ...TROUBLES },
  generator: ({ intervalMs, targets }) =>
    aboutEvery(
      intervalMs,
      flipFlop(begin(targets), () => END),
    ),
  finalGenerator: () => END,
  invoke(op, cluster) {
    const net = cluster.faults.net!;
    if (op.f === 'stop-packet') return net.unshape!();
    const { links, shape } = op.value as {
      links: readonly (readonly [NodeId, NodeId])[];
      shape: LinkShape;
    };
    return net.shape!(
      links.map(([from, to]) => ({ from, to })),
      shape,
    );
  },
};

export default packet;
