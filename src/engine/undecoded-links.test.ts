import { expect, it } from 'vitest';
import { undecodedLinkWarnings } from './undecoded-links.ts';

const evidence = { undecodedLinks: ['worker', 'api'].map((from) => ({ from, to: 'db', port: 6380 })) };
const hit = (node, step, isFromClient = false) => ({
  kind: 'step',
  evidence: { firstHit: { node, step, isFromClient, atMs: 1 } },
});

it.each([
  ['api → db, worker → db', [hit('api', 'GET /a', true)]],
  ['api → db, worker → db', [hit('api', 'data', true)]],
  ['worker → db', [hit('api', 'data')]],
])('names %s, and the option that tests it', (links, faults) => {
  expect(undecodedLinkWarnings(true, { faults, evidence })).toEqual([
    expect.stringMatching(`the traffic ${links}, which .* --nemesis-option step=data$`),
  ]);
});

it.each([
  ['has hit each link', true, [hit('api', 'data'), hit('worker', 'data')]],
  ['had no step faults', true, [{ kind: 'kill', evidence: {} }]],
  ['has failed', false, [hit('api', 'GET /a', true)]],
])('is silent about a run that %s', (_, valid, faults) => {
  expect(undecodedLinkWarnings(valid, { faults, evidence })).toEqual([]);
});
