/** The JavaScript example nodes in the simulator, and the commands that follow a failure. */

import { cpSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { sample, scaled } from '../tiers.ts';
import { CORRECT, EXAMPLES, FAULTY } from './examples.ts';

const SIM = '--on sim --node-count 3 --time-limit 2 --rate 40 --seed 1';
const FAULTS =
  '--nemesis partition,pause,packet --loss 0.05 --duplication 0.05 --latency 5 --latency-dist exponential';

/** A stored run may load programs only from the current project. */
const user = new InProcessUser();
cpSync(`${EXAMPLES}/js`, user.dir, { recursive: true });

const test = (words: string) => user.run(`maelstrom test ${SIM} --no-report ${words}`);

describe('in the simulator', { timeout: 120_000 }, () => {
  // The faulty nodes below run every workload.
  it.each(sample(CORRECT, 4, 2))('%s passes under faults', async (workload, file) => {
    const { exitCode, stdout } = await test(`-w ${workload} --bin ${file} ${FAULTS}`);
    expect(exitCode, stdout).toBe(0);
  });

  it.each(FAULTY)('a faulty node fails %s, and replays', async (workload, file, options, witness) => {
    const { exitCode, stdout } = await test(`-w ${workload} --bin faulty/${file} ${options}`);
    expect(stdout).toMatch(witness);
    expect(stdout).toMatch(/^replayed +same trace hash/m);
    expect(exitCode).toBe(1);
  });

  it('the reproduce command gives the same trace, and the store has what Maelstrom reports', async () => {
    const { reproduce, traceHash } = await user.runJson(
      `maelstrom test ${SIM} -w broadcast --bin broadcast.mjs --latency 50 --no-report`,
    );
    expect(
      await user.runJson(`${String(reproduce).replace('npx --no-install faultline', '')} --no-report`),
    ).toMatchObject({
      traceHash,
    });
    expect(user.read('store/latest/results.edn')).toMatch(
      /:msgs-per-op \d[\s\S]*:stable-latencies \{0 \d+,\s+0\.5 \d+/,
    );
    expect(user.read('store/latest/history.edn')).toMatch(
      /:type :invoke, .* :f :read, :value nil, .*:final\? true\}\n/,
    );
    for (const stored of ['store/latest', 'store/latest/history.edn'])
      expect((await user.run(`check ${stored} --no-report`)).stdout).toMatch(/^VALID[\s\S]*✓ set-full/);
  });

  it.each([
    ['--max-msgs-per-op 0.1', /too-many-messages: servers sent \d+ messages for \d+ operations/],
    ['--latency 50 --max-latency 40', /high-latency: the greatest stable latency is/],
    ['--availability total --nemesis kill --op-timeout 0.1', /low-availability: /],
  ])('%s is enforced', async (options, anomaly) => {
    const answer = await test(`-w broadcast --bin broadcast.mjs ${options}`);
    expect(answer).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(anomaly) });
  });

  it('a restarted node gets init again, and has lost its memory', async () => {
    user.write(
      'counting.mjs',
      `import { Node } from './node.mjs';
const node = new Node();
let next = 0;
node.on('generate', () => ({ id: node.id + '-' + next++ }));`,
    );
    expect((await test('-w unique-ids --bin counting.mjs')).exitCode).toBe(0);
    expect((await test('-w unique-ids --bin counting.mjs --nemesis kill --op-timeout 0.1')).stdout).toMatch(
      /duplicate-id: .* "n\d-0"/,
    );
  });

  it.each([
    [
      "node.on('echo', ({ echo }) => ({ echo })); setTimeout(() => { throw new Error('boom'); }, 500);",
      /node-exit: node n\d exited with code 1\n[\s\S]*stderr: Error: boom/,
    ],
    ["console.log('Listening');", /node n\d printed a line that is not JSON: Listening/],
    ["setTimeout(() => node.send('n9', {}), 500);", /unknown address "n9"/],
    ["node.on('init', () => new Promise(() => {}));", /no-init: node n\d did not reply to init within 1 s/],
    [
      "setTimeout(() => { for (;;) process.stdout.write('x'.repeat(1e6)); }, 500);",
      /flood: node n\d printed more than \d+ characters/,
    ],
    ...scaled(
      [],
      [["setTimeout(() => { for (;;) node.send('c99', {}); }, 500);", /flood: node n\d flooded/]],
    ),
  ])('%s ends the run with one message', async (code, message) => {
    const file = `bad-${code.length}.mjs`;
    user.write(
      file,
      `import { Node } from './node.mjs';\nconst node = new Node();\nconsole.error('my last words');\n${code}`,
    );
    const { exitCode, stdout } = await test(`-w echo --bin ${file} --init-timeout 1`);
    expect(stdout).toMatch(message);
    expect(stdout).toContain('stderr: my last words');
    expect(stdout.match(/[✓✗?] /g)).toHaveLength(1);
    expect(stdout).toMatch(/^replayed +same trace hash/m);
    expect(exitCode).toBe(1);
  });

  it('the report draws the messages around the anomaly, as text', async () => {
    user.write(
      'markup.mjs',
      `import { Node } from './node.mjs';
const node = new Node();
node.on('echo', async () => ({ echo: await node.read('lin-kv', '<script>', 'nothing') }));`,
    );
    await user.run(`maelstrom test ${SIM} -w echo --bin markup.mjs`);
    const section = /id="messages"[\s\S]*?<\/ol>/.exec(user.read('store/latest/report.html'))![0];
    expect(section).toMatch(/n\d → lin-kv: <\/span>.*&lt;script&gt;/);
  });
});

it('simulated nodes are reported as starting until they have replied to init', async () => {
  const target = `maelstrom:${user.dir}/broadcast.mjs`;
  const scenario = await resolveScenario({
    target,
    workload: 'broadcast',
    on: 'sim',
    timeLimitS: 1,
    rate: 5,
  });
  const begun = [];
  await run({ scenario, onBegin: (progress) => begun.push(progress, progress.isStarting()) });
  const [progress, wasStarting] = begun;
  expect([wasStarting, progress.isStarting()]).toEqual([true, false]);
});

it('a simulated node that exits after its full disk was freed is restarted', async () => {
  user.write(
    'gives-up.mjs',
    `import { appendFileSync } from 'node:fs';
import { Node } from './node.mjs';
new Node().on('generate', () => ({ id: crypto.randomUUID() }));
let wasFull = false;
setInterval(() => {
  try { appendFileSync('journal', Buffer.alloc(1024)); } catch { wasFull = true; return; }
  if (wasFull) process.exit(1);
}, 50);`,
  );
  const { exitCode, stdout } = await test('-w unique-ids --bin gives-up.mjs --nemesis disk-full');
  expect(stdout).toMatch(/✓ node-exits: .*after a full disk/);
  expect(exitCode, stdout).toBe(0);
});
