import { expect, it } from 'vitest';
import { dated } from './runners.ts';

const logs = [
  ['j1', 5],
  ['j1', 5],
  ['j1', 9],
  ['j10', 9],
].map(([job, token], i) => ({
  node: 'n1',
  timeNs: (i + 1) * 1e9,
  text: `acts ${JSON.stringify({ job, token })}`,
}));

it.each([
  [{ job: 'j1', token: 5 }, 1000],
  [{ job: 'j1' }, 3000],
  [{ job: 'j1', token: 7 }, undefined],
])('dates the anomaly %j at %s', (detail, atMs) => {
  expect(dated({ type: 'odd', message: '', ops: [], detail }, logs).detail).toEqual({ ...detail, atMs });
});
