import { expect, it } from 'vitest';
import { Painter } from '../text/painter.ts';
import { soakJson, soakLines } from '../text/soak.ts';
import { summarizeSeeds } from '../views/seeds-summary.ts';
import { quietContext } from './context.ts';
import { soak } from './soak.ts';
import { droppedLinkWarnings, undecodedLinkWarnings } from './undecoded-links.ts';

const LINKS = [
  { from: 'worker', to: 'db', port: 1 },
  { from: 'api', to: 'db', port: 1 },
  { from: 'api', to: 'db', port: 2 },
  { from: 'api', to: 'cache', port: 1 },
];
const evidence = { undecodedLinks: LINKS };
const fault = (hit) => ({ kind: 'step', evidence: { firstHit: { ...hit, isFromClient: false, atMs: 1 } } });
const hit = (link) => fault({ node: link.from, step: 'data', undecodedLink: { ...link } });
const DECODED_HIT = fault({ node: 'api', step: 'GET /a' });

it.each([
  ['api → cache:1, api → db:1, api → db:2, worker → db:1', [DECODED_HIT]],
  ['api → cache:1, api → db:2, worker → db:1', [hit(LINKS[1])]],
])('names %s, and the option that tests it', (links, faults) => {
  expect(undecodedLinkWarnings(true, { faults, evidence }).map(({ message }) => message)).toEqual([
    expect.stringMatching(`the traffic ${links}, which .* --nemesis-option step=data$`),
  ]);
});

it.each([
  ['has hit each link', true, LINKS.map(hit)],
  ['had no step faults', true, [{ kind: 'kill', evidence: {} }]],
  ['has failed', false, [DECODED_HIT]],
])('is silent about a run that %s', (_, valid, faults) => {
  expect(undecodedLinkWarnings(valid, { faults, evidence })).toEqual([]);
});

it('names the links that only dropped seeds have seen, in the summary of a soak', async () => {
  const dropped = [[], [hit(LINKS[0])]].map((faults) => ({ faults, evidence }));
  const counted = [{ faults: [DECODED_HIT], evidence: { undecodedLinks: LINKS.slice(1, 3) } }];
  const others = droppedLinkWarnings(dropped, counted);
  const droppedWarnings = others.map(({ message }) => message);
  expect(droppedWarnings).toEqual([expect.stringContaining('the traffic api → cache:1, which')]);

  const input = { target: 'raft', nodes: 1, rate: 20, timeLimitS: 2 };
  const request = { input, open: 'default', firstSeed: 0, seeds: 1, workers: 0, recording: {} };
  const soaked = await soak(request, quietContext());
  for (const results of [soaked.results, []]) {
    const summary = {
      ...soaked,
      valid: 'unknown',
      results,
      summary: summarizeSeeds({ valid: 'unknown', seeds: results, others }),
    };
    expect(soakLines(summary, new Painter(false))).toContain(`  warning: ${droppedWarnings[0]}`);
    expect(soakJson(summary).warnings).toContain(droppedWarnings[0]);
  }
});
