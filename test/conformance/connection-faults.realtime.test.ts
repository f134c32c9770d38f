/** One Node program observes the same errors under each connection fault in the simulator and on Linux. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import netns from '../../src/deployments/netns.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { User } from '../cli/user.ts';
import { LONG_BOUND } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';

const TARGET = fileURLToPath(new URL('../fixtures/connection-errors/target.mjs', import.meta.url));
const LINK = 'from: opener, to: acceptor';
const { available, reason } = await netns.available();

/** The errors in the last report of each node. */
async function observe(deployment: string, mode: string, faults: readonly string[]) {
  // Open connections are hit at once, but a request or a lookup must be made while the fault lasts.
  const forS = mode === 'connections' ? 0.5 : 2.5;
  const schedule = faults.map((fault, i) => `- { at: ${0.25 + i * 2.75}, for: ${forS}, fault: ${fault} }`);
  const user = new (deployment === 'sim' ? InProcessUser : User)({ 'faults.yaml': schedule.join('\n') });
  // TCP backs off while a node restarts, and its peer finds out only with the next retransmission.
  const recoveryS = faults[0].startsWith('power') ? 8 : 3;
  const time = `-t ${3 * faults.length} --recovery ${recoveryS} ${LONG_BOUND}`;
  const load = `${time} --rate 20 --concurrency 4 --op-timeout 1 --seed 1 --no-report`;
  const result = await user.runJson(
    `test ${TARGET} --on ${deployment} --set mode=${mode} --schedule faults.yaml ${load}`,
  );
  expect(result.valid, JSON.stringify(result)).toBe(true);
  const history = user.read('runs', 'latest', 'history.jsonl').trim().split('\n');
  const reports = history
    .map((line) => JSON.parse(line))
    .filter(({ type, f }) => type === 'ok' && f === 'generate')
    .map(({ value }) => JSON.parse(value));
  return Object.fromEntries(reports.map(({ role, seen }) => [role, seen]));
}

const CASES = [
  {
    name: 'a reset',
    mode: 'connections',
    faults: [`reset-now, ${LINK}`],
    opener: [
      'busy: ECONNRESET',
      'fetch /pending: fetch failed, read ECONNRESET',
      'http /pending: ECONNRESET, read ECONNRESET',
      'idle: read ECONNRESET',
    ],
    acceptor: ['busy: ECONNRESET', 'idle: read ECONNRESET', 'request: ECONNRESET, aborted'],
  },
  {
    name: 'a reset before the response',
    mode: 'requests',
    faults: [`reset-responses, ${LINK}`],
    opener: ['fetch /quick: fetch failed, read ECONNRESET', 'http /quick: ECONNRESET, read ECONNRESET'],
    acceptor: [],
  },
  {
    name: 'a drop',
    mode: 'connections',
    faults: [`drop, ${LINK}`],
    opener: ['busy: ECONNRESET'],
    acceptor: [],
  },
  {
    name: 'a power failure',
    mode: 'connections',
    faults: ['power, on: acceptor-1'],
    opener: ['busy: ECONNRESET'],
    acceptor: [],
  },
  {
    name: 'DNS failures',
    mode: 'lookups',
    faults: ['servfail', 'nxdomain', 'timeout'].map((failure) => `${failure}, on: opener-1`),
    opener: ['ENOTFOUND', 'ESERVFAIL', 'ETIMEOUT'].map((code) => `queryA ${code} acceptor-1`),
    acceptor: [],
  },
];

async function expectErrors(deployment: string, { mode, faults, opener, acceptor }: (typeof CASES)[number]) {
  expect(await observe(deployment, mode, faults)).toEqual({ opener, acceptor });
}

it.each(CASES)('the simulator gives the errors of Linux for $name', (each) => expectErrors('sim', each));

// In CI, test/deployments/network-conformance.ts checks each of these faults on Linux.
nightly(() => {
  describe.runIf(available)(available ? 'netns' : `netns: NOT TESTED, ${reason}`, () => {
    it.each(CASES)('gives these errors for $name', (each) => expectErrors('netns', each));
  });
});
