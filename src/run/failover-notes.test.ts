import { expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../catalog.ts';
import { History } from '../core/history/history.ts';
import { observedFailovers } from './failover-notes.ts';
import { resolveScenario } from './resolve.ts';

const ISOLATED = process.platform === 'linux' ? 'netns' : 'local';

it.for([
  [0, undefined, ISOLATED],
  [1000, undefined, 'local'],
  [1000, 'failover', ISOLATED],
])('leaves local for root, or after a held fault: user %s, pace %s', async ([uid, pace, on]) => {
  const getuid = vi.spyOn(process, 'getuid').mockReturnValue(uid);
  onTestFinished(() => getuid.mockRestore());
  const input = { target: 'raft', on: 'local', nemeses: ['kill'] };
  const scenario = { ...(await resolveScenario(input, new Catalog())), pace };
  const faults = [{ nemesis: 'kill', nodes: ['n1'], effectCount: 1, atMs: 1000, untilMs: 9000 }];
  const evidence = { leaderships: [{ node: 'n1', fromMs: 0, untilMs: 1000 }] };
  const { untestedFailover } = observedFailovers({ scenario, history: History.of([]), faults, evidence }, []);
  expect(untestedFailover.command).toContain(`--on ${on} `);
});
