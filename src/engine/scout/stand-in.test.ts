import { expect, it } from 'vitest';
import { distinctSettings } from '../../core/setting.ts';
import { quietContext } from '../context.ts';
import { StandIn } from './stand-in.ts';

const valuesOf = ({ settings }) => distinctSettings(settings).map(([name, { value }]) => [name, value]);

it('simulates the scenarios of a real soak, with their settings and without triggers', async () => {
  const input = { target: 'raft', on: 'docker', nodes: 3, rate: 5, timeLimitS: 2 };
  const standIn = await StandIn.create({ input, firstSeed: 0 }, quietContext());
  // Docker can reset the connections of this target and the simulator cannot, which some of these seeds draw.
  for (let seed = 0; seed < 12; seed++) {
    const { scenario, result } = await standIn.sample(seed, true);
    expect([scenario.on, result.scenario.on, result.scenario.triggers]).toEqual(['docker', 'sim', undefined]);
    expect([result.scenario.nemeses, valuesOf(result.scenario)]).toEqual([
      scenario.nemeses,
      valuesOf(scenario),
    ]);
  }
  expect(standIn.seedCount).toBe(12);
});
