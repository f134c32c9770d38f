import { expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import { History } from '../core/history/history.ts';
import { observedFailovers } from './failover-notes.ts';
import { resolveScenario } from './resolve.ts';

it.for([
  [undefined, 'local'],
  ['failover', process.platform === 'linux' ? 'netns' : 'local'],
])('leaves local only after a held fault has brought no failover: pace %s', async ([pace, on]) => {
  const input = { target: 'raft', on: 'local', nemeses: ['kill'] };
  const scenario = { ...(await resolveScenario(input, new Catalog())), pace };
  const faults = [{ nemesis: 'kill', nodes: ['n1'], effectCount: 1, atMs: 1000, untilMs: 9000 }];
  const evidence = { leaderships: [{ node: 'n1', fromMs: 0, untilMs: 1000 }] };
  const { untestedFailover } = observedFailovers({ scenario, history: History.of([]), faults, evidence }, []);
  expect(untestedFailover.command).toContain(`--on ${on} `);
});
