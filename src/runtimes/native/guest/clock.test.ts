import { expect, it } from 'vitest';
import { SimWorld } from '../../../sim/world.ts';
import { GuestClock } from './clock.ts';

it('shows machines with true clocks different microseconds, from which programs may take a seed', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const world = new SimWorld({ seed: 1, nodes, whatIf: { hasTrueClocks: true } });
  const timesNs = nodes.map((node) => new GuestClock(world, world.spawn(world.machine(node))).nowNs(true));
  expect(new Set(timesNs.map((ns) => Math.floor(ns / 1000))).size).toBe(3);
  expect(Math.max(...timesNs) - Math.min(...timesNs)).toBeLessThan(5000);
});
