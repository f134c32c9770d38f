import { expect, it } from 'vitest';
import { FaultPacing } from './fault-pacing.ts';

const LAYOUT = [{ id: 'db', role: 'db' }, ...['a1', 'a2', 'a3'].map((id) => ({ id, role: 'api' }))];
const BOUNDS = { minNs: 2e9, firstNs: 12e9 };
const kill = (...nodes: string[]) => [{ f: 'kill', nodes }];

it('the wait for a failover follows the measured recovery, and ends for faults that are never survived', () => {
  const service = { recoveryNsMax: 3e9, faultNs: 0 };
  const pacing = new FaultPacing({ service, layout: LAYOUT });
  const waitInVain = (faults): void => {
    pacing.addFailedWait(faults);
    pacing.addFailedWait(faults);
    service.faultNs++;
  };
  expect(pacing.waitNs(kill('db'), BOUNDS)).toBe(12e9);
  waitInVain(kill('a1'));
  expect([kill('db'), kill('a2')].map((faults) => pacing.waitNs(faults, BOUNDS))).toEqual([6e9, 12e9]);
  expect(pacing.maySurvive(kill('a3'))).toBe(true);
  waitInVain(kill('a2'));
  const candidates = [kill('a3'), kill('db'), kill('a1', 'a2', 'a3')];
  expect(candidates.map((faults) => pacing.maySurvive(faults))).toEqual([false, true, false]);
  pacing.addSurvival(kill('a1'));
  expect(pacing.maySurvive(kill('a3'))).toBe(true);
});
