import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { trafficRun } from './traffic-run.ts';

const stepFault = (f, atMs, confirmedMs) => ({
  nemesis: 'step',
  f,
  nodes: ['api'],
  atMs: 0,
  untilMs: 5000,
  evidence: { firstHit: { node: 'api', step: 'GET', atMs, confirmedMs } },
});
const packet = (kind, connection, atMs) => ({
  kind,
  connection,
  timeNs: atMs * 1e6,
  node: 'api',
  peer: 'db',
  isOpener: true,
  stack: [],
});

it.each([900, 3000])('a kill that is confirmed at %i ms is not dated by an injected reset', (fromMs) => {
  const faults = [stepFault('kill-step', 300, fromMs), stepFault('reset-step', 630, 650)];
  const outages = [{ node: 'api', fromMs, untilMs: null }];
  const { actions } = trafficRun(
    { history: new History(), faults, nodes: ['api', 'db'], logs: [], outages },
    {
      actions: [
        packet('connect', 0, 1),
        packet('connect', 1, 2),
        packet('close', 0, 640),
        packet('close', 1, 720),
      ],
    },
  );
  expect(actions.filter(({ kind }) => kind === 'lifecycle')).toMatchObject([
    { what: { kind: 'killed' }, timeNs: 720e6 },
  ]);
});
