/** Triggers on the requests of a Node program, with faults that outlast its lease. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { scaled } from '../tiers.ts';

/** n1 holds a counter and grants leases of 8 s on it, but does not fence writes. The others increment it. */
const SERVER = `import { createServer } from 'node:http';
let [value, leasedUntil] = [0, 0];
const call = async (path) => (await fetch('http://' + process.argv[2] + ':8080/' + path)).json();
const routes = {
  lock: () => performance.now() >= leasedUntil && (leasedUntil = performance.now() + 8000),
  read: () => value,
  write: (next) => ((leasedUntil = 0), (value = Number(next))),
  next: async () => (await call('lock')) && call('write/' + ((await call('read/17')) + 1)),
};
createServer({ keepAliveTimeout: 60_000 }, async ({ url }, response) => {
  const [, route, argument] = url.split('/');
  response.end(JSON.stringify(await Promise.resolve(routes[route](argument)).catch(() => false)));
}).listen(8080);`;

const TARGET = `export default {
  name: 'ids',
  nodeCount: 3,
  ports: [8080],
  command: ({ nodes }) => ({ run: ['node', import.meta.dirname + '/server.mjs', nodes[0].host] }),
  clients: {
    'unique-ids': ({ host }) => ({
      async invoke() {
        const value = await (await fetch('http://' + host + ':8080/next')).json();
        return value ? { type: 'ok', value } : { type: 'fail', error: 'precondition-failed' };
      },
    }),
  },
};`;

async function pauseAfterRead(intervalS, timeLimitS) {
  const user = new InProcessUser({ 'server.mjs': SERVER, 'ids.ts': TARGET });
  const faults = `--nemesis pause --trigger send:get-read --nemesis-interval ${intervalS}`;
  const load = `-t ${timeLimitS} --rate 4 --seed 1`;
  const { stdout } = await user.run(`test ./ids.ts --on sim --no-report ${load} ${faults}`);
  const events = user
    .read('runs/latest/history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return { stdout, faults: events.filter(({ process, type }) => process === 'nemesis' && type === 'invoke') };
}

it('a brief pause after a request does not outlast the lease', async () => {
  const { stdout, faults } = await pauseAfterRead(2, scaled(20, 90));
  expect(stdout).toMatch(/^VALID/);
  expect(new Set(faults.map(({ value }) => value?.trigger))).toEqual(new Set(['send:get-read', undefined]));
});

it('with a long interval, every pause is triggered and lasts that long, which shows the missing fence', async () => {
  const { stdout, faults } = await pauseAfterRead(10, scaled(55, 90));
  expect(stdout).toContain('✗ unique-ids');
  const starts = faults.flatMap(({ f }, i) => (f === 'pause' ? i : []));
  expect(starts.length).toBeGreaterThan(1);
  for (const i of starts) expect(faults[i].value.trigger).toBe('send:get-read');
  // The time limit may cut the last one short.
  for (const i of starts.slice(0, -1))
    expect(faults[i + 1].time - faults[i].time).toBeGreaterThanOrEqual(10e9);
});
