/** A default soak crashes a server inside a procedure that the server runs only once in 200 writes. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly, scaled } from '../tiers.ts';

const TARGET = `
run: node {dir}/server.mjs
ports: [8080]
environment: { HOST: '{host}', PORT: '{port}' }
clients:
  counter:
    http:
      add: { request: 'POST /{key}/{value}' }
      read: { request: 'GET /{key}', result: total }
`;

/** Counters in a log and a snapshot. `skips` selects the records of the log that a restart leaves out. */
const serverWith = (skips) => `
  import fs from 'node:fs';
  import http from 'node:http';
  const syncDirectory = () => fs.fsyncSync(fs.openSync('.'));
  const state = fs.existsSync('snapshot') ? JSON.parse(fs.readFileSync('snapshot')) : { last: 0, totals: {} };
  function apply({ key, amount, position }) {
    state.totals[key] = (state.totals[key] ?? 0) + amount;
    state.last = position;
  }
  function compact() {
    fs.writeFileSync('next', JSON.stringify(state), { flush: true });
    fs.renameSync('next', 'snapshot');
    syncDirectory();
    fs.writeFileSync('log', '', { flush: true });
  }
  fs.appendFileSync('log', '');
  fs.truncateSync('log', fs.readFileSync('log').lastIndexOf('\\n') + 1);
  fs.appendFileSync('log', '', { flush: true });
  syncDirectory();
  const records = fs.readFileSync('log', 'utf8').split('\\n').filter(Boolean).map(JSON.parse);
  for (const record of records) if (!(${skips})) apply(record);
  http.createServer((request, response) => {
    const [, key, amount] = request.url.split('/');
    if (request.method === 'POST') {
      const record = { key, amount: Number(amount), position: state.last + 1 };
      fs.appendFileSync('log', JSON.stringify(record) + '\\n', { flush: true });
      apply(record);
      if (state.last % 200 === 0) compact();
    }
    response.end(JSON.stringify({ total: state.totals[key] ?? 0 }));
  }).listen(Number(process.env.PORT), process.env.HOST);`;

const userWith = (skips) => new InProcessUser({ 'server.mjs': serverWith(skips), 'target.yaml': TARGET });
const SOAK = 'soak ./target.yaml --on sim --jobs 1 --no-report';

/** The sample skips the seeds of other faults. The soak must still discover the rare call, and aim at it. */
const FAULTS = scaled('--nemesis crash-point --pace brief', '');

it('finds a log that is applied twice', async () => {
  const { exitCode, stdout } = await userWith('false').run(`${SOAK} ${FAULTS} --first-seed 0`);
  expect(exitCode, stdout).toBe(1);
  expect(stdout).toMatch(/crash-point/);
});

// In CI, file-faults.integration.test.ts passes a correct server under crash points.
nightly(() => {
  it('passes a server that skips the records of its snapshot', async () => {
    const user = userWith('record.position <= state.last');
    const { exitCode, stdout } = await user.run(`${SOAK} --nemesis crash-point --seeds ${scaled(3, 6)}`);
    expect(exitCode, stdout).toBe(0);
  });
});

it('restarts a node within seconds, although its crash point may wait for minutes', async () => {
  const faults = '--nemesis crash-point --nemesis-targets write --pace brief --nemesis-interval 60';
  const user = userWith('record.position <= state.last');
  const { stdout } = await user.run(
    `test ./target.yaml --on sim ${faults} -r 10 -t 25 -s 1 --no-report --json`,
  );
  const [{ atMs, untilMs, evidence }] = JSON.parse(stdout).faults;
  expect(evidence.crashed).toEqual(['n1']);
  expect(untilMs - atMs).toBeLessThan(10_000);
});
