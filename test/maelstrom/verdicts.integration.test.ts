/** Small nodes on which the verdict must be Maelstrom's, or say why it is stricter. */
import { chmodSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { commandLineOf } from '../../src/deployments/maelstrom/program.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { scaled } from '../tiers.ts';

/** A handler returns the fields of its reply. `edit` changes each line before it is printed. */
const LIBRARY = `import { createInterface } from 'node:readline';
let self, peers, edit = (line) => line;
const send = (dest, body) => console.log(edit(JSON.stringify({ src: self, dest, body })));
const tell = (body) => peers.forEach((peer) => send(peer, body));
const error = (code) => ({ type: 'error', code });
const data = {};
const on = {
  init(body) { self = body.node_id; peers = body.node_ids.filter((id) => id !== self); return {}; },
  topology: () => ({}),
};
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line.replace(/:(\\d{16,})/g, ':"$1"'));
  const fields = on[body.type](body);
  if (fields) send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
});
`;
const SET = `const seen = new Set();
on.broadcast = ({ message }) => { seen.add(message); tell({ type: 'all', all: [...seen] }); return {}; };
on.all = ({ all }) => all.forEach((each) => seen.add(each));
on.read = () => ({ messages: [...seen] });`;
const COUNTER = `on.add = ({ delta }) => {
  data[self] = (data[self] ?? 0) + delta;
  tell({ type: 'own', self, sum: data[self] });
  return {};
};
on.own = (body) => void (data[body.self] = body.sum);
on.read = () => ({ value: Object.values(data).reduce((a, b) => a + b, 0) });`;
const KV = `on.read = ({ key }) => (key in data ? { value: data[key] } : error(20));
on.write = ({ key, value }) => { data[key] = value; return {}; };
on.cas = ({ key, from, to }) =>
  (!(key in data) ? error(20) : data[key] !== from ? error(22) : on.write({ key, value: to }));`;
const LOG = `let next = 0n;
edit = (line) => line.replace(/"#(\\d+)"/g, '$1');
on.send = ({ key, msg }) => { (data[key] ??= []).push([next, msg]); return { offset: '#' + next++ }; };
const from = (key, start) =>
  (data[key] ?? []).filter(([at]) => at >= BigInt(start)).map(([at, msg]) => ['#' + at, msg]);
on.poll = ({ offsets }) =>
  ({ msgs: Object.fromEntries(Object.entries(offsets).map(([key, start]) => [key, from(key, start)])) });
on.commit_offsets = () => ({});
on.list_committed_offsets = () => ({ offsets: {} });`;
const TXN = `on.txn = ({ txn }) =>
  ({ txn: txn.map(([f, key, value]) =>
    [f, key, f === 'r' ? (data[key] ?? absent) : (data[key] = value)]) });`;
const ECHO = 'on.echo = ({ echo }) => ({ echo });';

const user = new InProcessUser();
let count = 0;

function test(options, code) {
  const file = `node-${count++}.mjs`;
  user.write(file, LIBRARY + code);
  const defaults = Object.entries({ 'node-count': 1, 'time-limit': 3, rate: 20, seed: 1 })
    .filter(([name]) => !options.includes(`--${name} `))
    .map(([name, value]) => `--${name} ${value}`);
  return user.run(`maelstrom test --on sim --no-report --bin ${file} ${defaults.join(' ')} -w ${options}`);
}

describe('a Maelstrom node', { timeout: 120_000 }, () => {
  const PARTITIONS = `--node-count 3 --time-limit 8 --rate ${scaled(8, 20)} --nemesis partition`;

  it.each([
    [4, 0, /Everything looks good/],
    [10, 2, /\? stats: all \d+ operations since .* timed out/],
    [25, 1, /unavailable: all \d+ operations since .* timed out/],
  ])('that stops responding in a run of %i s exits with %i', async (seconds, exitCode, text) => {
    const stops = 'let left = 20; on.generate = () => left-- > 0 && { id: left };';
    expect(await test(`unique-ids --time-limit ${seconds} --concurrency 3`, stops)).toMatchObject({
      exitCode,
      stdout: expect.stringMatching(text),
    });
  });

  it.each([
    ['never', '', 0, /Everything looks good/],
    ['only at the start', 'setTimeout(greet, 100);', 2, /"partition" injected faults, but none is proven/],
    ['only after the faults', 'setTimeout(greet, 12_000);', 2, /but no "partition" fault met one/],
    ['all the time', 'setInterval(greet, 100);', 0, /messages stopped [1-9]/],
  ])('that talks to its peers %s is tested by a partition, or not', async (_, start, exitCode, text) => {
    const code = `${ECHO} on.hello = () => {}; const greet = () => tell({ type: 'hello' }); ${start}`;
    expect(await test(`echo ${PARTITIONS}`, code)).toMatchObject({
      exitCode,
      stdout: expect.stringMatching(text),
    });
  });

  it('may exit on a full disk, and only then', async () => {
    const logs = (fail) => `import fs from 'node:fs';
      on.echo = ({ echo }) => { fs.appendFileSync('log', 'x'.repeat(5000)); ${fail}; return { echo }; };`;
    expect(await test('echo --nemesis disk-full', logs(''))).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/writes refused [1-9]/),
    });
    expect(
      await test('echo --nemesis disk-full', logs("if (fs.statSync('log').size > 5000) process.exit(3)")),
    ).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('exited with code 3'),
    });
  });

  it.each([
    ['broadcast', SET, /lost-element/],
    ['g-counter', COUNTER, /wrong-sum/],
  ])('of %s that never retries fails under partitions', async (workload, code, anomaly) => {
    for (const seed of scaled([1], [1, 2, 3]))
      expect((await test(`${workload} ${PARTITIONS} --seed ${seed}`, code)).stdout).toMatch(anomaly);
    const retrying = `${code}\nsetInterval(() => peers && tell(last), 500);
let last = { type: 'nothing' }; on.nothing = () => {};
edit = (line) => { const { body } = JSON.parse(line); if (!body.in_reply_to) last = body; return line; };`;
    expect((await test(`${workload} ${PARTITIONS}`, retrying)).stdout).toMatch(/^VALID/);
  });

  it.each([
    [
      'parses addresses',
      'echo',
      `${ECHO} edit = (line) => line.replace(/"c(\\d+)"/, (_, n) => '"c' + +n + '"');`,
    ],
    ['has floats as ids', 'unique-ids', 'let n = 0; on.generate = () => ({ id: n++ / 2 });'],
    ['is a correct register', 'lin-kv', KV],
    ['has 64-bit offsets', 'kafka', `${LOG} next = 1_800_000_000_000_000_000n;`],
    ['has offsets around 2^53', 'kafka', `${LOG.replace('= 0n', '= 2n ** 53n - 9n')}`],
    [
      'limits the length of a log',
      'kafka --max-writes-per-key 3',
      `${LOG} const { send: append } = on; on.send = (body) => (data[body.key]?.length === 3 ? process.exit(1) : append(body));`,
    ],
    [
      'cannot return more than four fifths of its logs at once',
      'kafka --rate 100 --max-writes-per-key 3',
      `${LOG} const { poll } = on; on.poll = (body) =>
  (performance.now() > 9e3 && Object.keys(body.offsets).length > 0.8 * Object.keys(data).length
    ? process.exit(1) : poll(body));`,
    ],
  ])('that %s passes', async (_, options, code) => {
    const { exitCode, stdout } = await test(options, code);
    expect(stdout).toMatch(/^VALID[\s\S]*\nEverything looks good!$/);
    expect(exitCode).toBe(0);
  });

  it.each([
    ['has a null msg_id', 'echo', 'on.echo = ({ echo }) => ({ echo, msg_id: null });', /"msg_id" of echo_ok/],
    [
      'prints a counter as a float',
      'g-counter',
      `${COUNTER} edit = (line) => line.replace(/"value":\\d+/, '$&.0');`,
      /never-succeeded: read .* an integer, written without a fraction/,
    ],
    [
      'prints elements as floats',
      'broadcast',
      `${SET} edit = (line) => line.replace(/(?<=[[,])\\d+/g, '$&.0');`,
      /lost-element/,
    ],
    ['has only null ids', 'unique-ids', 'on.generate = () => ({ id: null });', /duplicate-id/],
    ['does not support cas', 'lin-kv', `${KV} on.cas = () => error(10);`, /never-succeeded: cas/],
    [
      'does not compare in a cas',
      'lin-kv',
      `${KV} on.cas = ({ key, to }) => (key in data ? on.write({ key, value: to }) : error(20));`,
      /✗ linearizable/,
    ],
    [
      'creates a key in a cas',
      'lin-kv',
      `${KV} const { cas } = on; on.cas = (body) => { data[body.key] ??= body.from; return cas(body); };`,
      /✗ linearizable/,
    ],
    [
      'repeats 64-bit offsets',
      'kafka',
      `${LOG} const { send: append } = on; on.send = (body) => { next = 1_800_000_000_000_000_001n; return append(body); };`,
      /inconsistent-offsets: .* at offset 1800000000000000001/,
    ],
    [
      'corrupts its newest log after the load',
      'kafka --rate 100 --max-writes-per-key 3',
      `${LOG} setTimeout(() => Object.values(data).findLast((log) => log.length > 1)[0][1] = 99, 9000);`,
      /inconsistent-offsets|garbage/,
    ],
    [
      'is available only without faults',
      `lin-kv ${PARTITIONS} --availability 0.6 --concurrency 2n`,
      `on.read = on.write = on.cas = () =>
  (performance.now() > 1e3 && performance.now() < 6e3 ? error(11) : {});
on.read = () => (on.write().type ? error(11) : { value: 0 });`,
      /low-availability/,
    ],
  ])('that %s fails', async (_, options, code, expected) => {
    const { exitCode, stdout } = await test(options, code);
    expect(stdout).toMatch(expected);
    expect(stdout).toMatch(/\nAnalysis invalid!$/);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['broadcast', `${SET} on.read = () => ({ messages: [...seen, ...seen] });`, /each element once/],
    ['txn-rw-register', `const absent = 0; ${TXN}`, /null for an absent key/],
    ['txn-rw-register', 'on.txn = () => ({ txn: [] });', /repeat every micro-operation/],
  ])('of %s with a bug that Maelstrom misses is told so', async (workload, code, rule) => {
    const { exitCode, stdout } = await test(workload, code);
    expect(stdout.split('\n').find((line) => line.includes('Maelstrom does not check this'))).toMatch(rule);
    expect(exitCode).toBe(1);
  });

  it('is checked again by analyze', async () => {
    await test('echo', 'on.echo = () => ({ echo: 1 });');
    const { exitCode, stdout } = await user.run('maelstrom analyze --no-report');
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/wrong-echo[\s\S]*Analysis invalid!/)]);
  });

  it.each([
    ['#!/usr/bin/env -S node --expose-gc', 0o755, true],
    ['#!/bin/sh', 0o755, true],
    ['#!/bin/sh', 0o644, false],
    ['#!/usr/bin/env node', 0o755, false],
    ['#!/usr/bin/env no-such-loader', 0o755, false],
  ])('that starts with %s and has the mode %d is executed itself: %s', async (shebang, mode, isDirect) => {
    const name = `script-${count++}.mjs`;
    user.write(name, `${shebang}\n`);
    const program = path.join(user.dir, name);
    chmodSync(program, mode);
    const argv = await commandLineOf({ program, args: [] }, user.dir, undefined);
    expect(argv).toEqual(isDirect ? [program] : [process.execPath, program]);
  });
});

describe("a history of Maelstrom's", () => {
  it.each([
    ['broadcast', '[0]', 0],
    ['broadcast', 'nil', 1],
    ['add', '[0]', 0],
  ])('with %s and reads of nil, then %s, has the exit code %d', async (f, last, expected) => {
    const op = (f, value, result) =>
      `{:type :invoke, :process 0, :f :${f}, :value ${value}}\n{:type :ok, :process 0, :f :${f}, :value ${result}}\n`;
    user.write('history.edn', op('read', 'nil', 'nil') + op(f, 0, 0) + op('read', 'nil', last));
    expect((await user.run('check history.edn --no-report')).exitCode).toBe(expected);
  });
});
