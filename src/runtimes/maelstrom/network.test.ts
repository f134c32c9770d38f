import { describe, expect, it } from 'vitest';
import { KeyedRandom } from '../../core/random.ts';
import type { Settings } from '../../core/setting.ts';
import { UnorderedLink } from '../../deployments/maelstrom/unordered-link.ts';
import { LOST } from '../../sim/network.ts';
import { NO_OVERRIDE } from '../../sim/overrides.ts';
import { DROPPED, Network } from './network.ts';
import { maelstromNodes } from './settings.ts';
import { DEFAULT_SETTINGS } from './testing/stub-env.ts';
import { TOPOLOGY_NAMES, topologyOf } from './topology.ts';

const COUNT = 4000;
const LINK = { from: 'n0', to: 'n1' };

function open(settings: Settings) {
  const network = new Network(['n0', 'n1'], { ...DEFAULT_SETTINGS, ...settings });
  const random = new KeyedRandom(1, 'test');
  const delays = (link = LINK) =>
    Array.from({ length: COUNT }, () => network.delayMs({ ...link, bytes: 100, nowMs: 0 }, random));
  const duplicates = (link = LINK) =>
    Array.from({ length: COUNT }).filter(() => network.duplicates(link, random)).length;
  return { network, delays, duplicates };
}

describe('the network', () => {
  it.each([
    ['constant', 100, 100],
    ['uniform', 190, 200],
    ['exponential', 500, 2000],
  ])('has a %s latency with the requested mean', (distribution, leastMax, greatestMax) => {
    const delays = open({ latency: 100, 'latency-dist': distribution }).delays();
    expect(delays.reduce((sum, ms) => sum + ms) / COUNT).toBeCloseTo(100, -1);
    expect(Math.max(...delays)).toBeGreaterThanOrEqual(leastMax);
    expect(Math.max(...delays)).toBeLessThanOrEqual(greatestMax);
  });

  it('delays services but not clients, and loses and duplicates only between nodes', () => {
    const { delays, duplicates } = open({ latency: 5, loss: 0.25, duplication: 0.5 });
    expect(new Set(delays({ from: 'c1', to: 'n0' }))).toEqual(new Set([0]));
    expect(new Set(delays({ from: 'n0', to: 'lin-kv' }))).toEqual(new Set([5]));
    expect(duplicates({ from: 'n0', to: 'lin-kv' })).toBe(0);
    expect(delays().filter((ms) => ms === DROPPED).length / COUNT).toBeCloseTo(0.25, 1);
    expect(duplicates() / COUNT).toBeCloseTo(0.5, 1);
  });

  it('drops messages in the cut direction until the heal, and counts them', () => {
    const { network, delays } = open({});
    network.cut([LINK]);
    expect(new Set(delays())).toEqual(new Set([DROPPED]));
    expect(new Set(delays({ from: 'n1', to: 'n0' }))).toEqual(new Set([0]));
    expect(network.heal().count).toBe(COUNT);
    expect(new Set(delays())).toEqual(new Set([0]));
  });

  it('delivers a message that a counterfactual forces through a partition', () => {
    const { network } = open({});
    const world = { noise: () => new KeyedRandom(1, 'test'), conditions: {} };
    const link = new UnorderedLink({ id: 'n0' }, { id: 'n1' }, world, network);
    network.cut([LINK]);
    expect(link.arrivalNs(0, 100)).toBe(LOST);
    expect(link.arrivalNs(0, 100, { ...NO_OVERRIDE, isForced: true })).toBeGreaterThan(0);
  });

  it('queues and then drops messages on a rate-limited link', () => {
    const { network, delays } = open({});
    network.shape([LINK], { delayMs: 1, bytesPerSecond: 200 });
    expect(delays().slice(0, 3)).toEqual([501, 1001, DROPPED]);
    expect(network.unshape().evidence).toEqual({ delayed: 2, lost: COUNT - 2, doubled: 0 });
  });
});

describe('topologies', () => {
  it('fill a grid by rows and a tree by levels', () => {
    const nodes = maelstromNodes(5);
    expect(topologyOf('grid', nodes)).toEqual({
      n0: ['n3', 'n1'],
      n1: ['n4', 'n2', 'n0'],
      n2: ['n1'],
      n3: ['n0', 'n4'],
      n4: ['n1', 'n3'],
    });
    expect(topologyOf('tree3', nodes)).toMatchObject({ n0: ['n1', 'n2', 'n3'], n1: ['n0', 'n4'] });
  });

  it.each(TOPOLOGY_NAMES)('%s is symmetric and connected at every size', (name) => {
    for (let count = 1; count <= 26; count++) {
      const topology = topologyOf(name, maelstromNodes(count));
      const reached = new Set(['n0']);
      for (const node of reached) for (const neighbour of topology[node]!) reached.add(neighbour);
      const links = Object.entries(topology).flatMap(([node, neighbours]) =>
        neighbours.map((to) => [node, to] as const),
      );
      expect(links.filter(([from, to]) => from === to || !topology[to]!.includes(from))).toEqual([]);
      expect(reached.size).toBe(count);
    }
  });
});
