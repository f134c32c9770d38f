import { expect, it } from 'vitest';
import { exitOutcome } from './exits.ts';

const ROLES = {
  server: { mayFinish: false, isOneShot: false },
  worker: { mayFinish: true, isOneShot: false },
  job: { mayFinish: true, isOneShot: true },
};

it.each([
  ['server', 'on-failure', 0, false, 'stays-down'],
  ['server', 'on-failure', 1, false, 'restarts'],
  ['worker', 'always', 0, true, 'restarts'],
  ['worker', 'on-failure', 0, false, 'finished'],
  ['worker', 'no', 0, true, 'may-have-given-up'],
  ['job', 'no', 0, true, 'finished'],
  ['job', 'no', 1, false, 'stays-down'],
])('%s, restart %s, exit code %d, after a fault %s: %s', (role, restart, code, isAfterFault, outcome) => {
  expect(exitOutcome(ROLES[role], { isClean: code === 0, restart, isAfterFault })).toBe(outcome);
});
