/** The disk nemeses against a Node program, from the command line to the verdict. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';
import { scaled } from '../tiers.ts';

const SOAK = 'soak ./my-server.ts --on sim --jobs 1 --no-report --time-limit 2 --recovery 1 --rate 20';

/** Logs each change, and syncs the log before it responds. It does not expect a damaged log. */
const LOGGED = tutorial.inMemory().replace(
  'const registers = new Map();',
  `import fs from 'node:fs';
  const log = fs.openSync('wal.log', 'a');
  fs.fsyncSync(fs.openSync('.'));
  const lines = fs.readFileSync('wal.log', 'utf8').split('\\n').filter((line) => line !== '');
  const registers = new Map(lines.map((line) => JSON.parse(line)));
  registers.set = (key, value) => {
    fs.writeFileSync(log, '\\n' + JSON.stringify([key, value]), { flush: true });
    Map.prototype.set.call(registers, key, value);
  };`,
);

function soak(options: string, target = tutorial.target()) {
  const user = new InProcessUser({ 'server.mjs': LOGGED, 'my-server.ts': target });
  return user.run(`${SOAK} --nemesis-interval 0.3 ${options}`);
}

it('a synced log survives power failures and slow disks', async () => {
  const { exitCode, stdout } = await soak(
    `--nemesis power,disk-slow --seeds ${scaled(1, 2)} --op-timeout 0.5 --recovery 8`,
  );
  expect(exitCode, stdout).toBe(0);
});

it('the crash point sync-file tears the last record of a log inside a sector, if the target asks for that', async () => {
  const { exitCode, stdout } = await soak(
    '--nemesis crash-point --nemesis-targets sync-file --seeds 40',
    tutorial.target().replace('run:', 'tornSectors: true, run:'),
  );
  expect(stdout).toMatch(/SyntaxError.*JSON/);
  expect(exitCode).toBe(1);
});

it('lost-disk wipes a data directory only if the target declares that it survives that', async () => {
  const options = '--nemesis lost-disk --nodes 3 --seeds 1';
  expect((await soak(options)).stderr).toContain('survivesLostDisks');
  const declared = tutorial.target().replace('ports:', 'survivesLostDisks: true, ports:');
  expect((await soak(options, declared)).stdout).toMatch(/lost-disk .*files removed [1-9]/);
});

it('a power failure during a synchronous fsync loses the reply that follows it', async () => {
  const user = new InProcessUser({ 'server.mjs': LOGGED, 'my-server.ts': tutorial.target() });
  const faults = '--nemesis power --trigger file:fsync --nemesis-interval 0.3';
  await user.run(
    `test ./my-server.ts --on sim --no-report -t 8 --rate 20 --concurrency 1 --seed 1 ${faults}`,
  );
  const events = user
    .read('runs/latest/history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const outcomes = events.flatMap(({ type, value }, i) =>
    type === 'invoke' && value?.trigger && events[i - 1].type === 'invoke'
      ? events.slice(i).find(({ process }) => process !== 'nemesis').type
      : [],
  );
  expect(new Set(outcomes)).toEqual(new Set(['info']));
});

/** Appends to an audit file at each change, and ignores a full disk. */
const audited = (bytes: number, flush: boolean) =>
  tutorial.inMemory().replace(
    'const registers = new Map();',
    `import fs from 'node:fs';
    fs.writeFileSync('audit', 'started', { flush: true });
    const registers = new Map();
    registers.set = (key, value) => {
      try {
        if (${bytes} > 0) fs.appendFileSync('audit', 'x'.repeat(${bytes}), { flush: ${flush} });
      } catch {}
      Map.prototype.set.call(registers, key, value);
    };`,
  );

it.each([
  ['disk-full', 'writes that fit in the last block', audited(1, false), 0, /copy on write.*refused [1-9]/],
  ['disk-full', 'writes that it refuses', audited(5000, false), 0, /writes refused [1-9]/],
  ['disk-full', 'no writes after its start', audited(0, false), 0, /took effect/],
  ['disk-slow', 'syncs that it stalls', audited(1, true), 0, /syncs stalled [1-9]/],
  ['disk-slow', 'no syncs after its start', audited(1, false), 0, /took effect/],
])('%s on a program with %s', async (nemesis, _, program, exitCode, text) => {
  const user = new InProcessUser({ 'server.mjs': program, 'my-server.ts': tutorial.target() });
  const options = `--on sim --no-report -t 3 --recovery 2 --rate 20 --seed 1 --nemesis ${nemesis}`;
  expect(await user.run(`test ./my-server.ts ${options}`)).toMatchObject({
    exitCode,
    stdout: expect.stringMatching(text),
  });
});

it('a scheduled disk-full that refuses no write proves nothing', async () => {
  const user = new InProcessUser({
    'server.mjs': audited(1, false),
    'my-server.ts': tutorial.target(),
    'faults.yaml': '- { at: 1, fault: disk-full, on: [n1], for: 1 }',
  });
  const options = '--on sim --no-report -t 3 --recovery 2 --rate 20 --seed 1 --schedule faults.yaml';
  expect(await user.run(`test ./my-server.ts ${options}`)).toMatchObject({
    exitCode: 2,
    stdout: expect.stringContaining('none is proven to have taken effect'),
  });
});

it('a valid run warns if the server wrote files under power failures and never synced', async () => {
  // The server has no state that a client could miss.
  const stateless = `import fs from 'node:fs';
    import { createServer } from 'node:http';
    createServer((request, response) => {
      fs.appendFileSync('ids', 'x');
      response.end(crypto.randomUUID());
    }).listen(80);`;
  const target = `export default {
    name: 'ids', summary: 'ids', nodeCount: 1, ports: [80],
    command: () => ({ run: ['node', new URL('./server.mjs', import.meta.url).pathname] }),
    clients: { 'unique-ids': ({ host }) => ({
      invoke: async () => ({ type: 'ok', value: await (await fetch('http://' + host)).text() }),
    }) },
  };`;
  const user = new InProcessUser({ 'server.mjs': stateless, 'ids.ts': target });
  const { exitCode, stdout } = await user.run(
    'test ./ids.ts --on sim --no-report --nemesis power --nemesis-interval 1 -t 2 --recovery 3 -r 10 --seed 1',
  );
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toMatch(/warning: the nodes wrote files but never synced one.*--nemesis-interval/);
});

it.each([
  ['is paused', 'fault: pause, on: n1', true],
  ['is down', 'fault: kill, on: n1', true],
  ['gets no requests', 'fault: partition, from: clients, to: n1', true],
  ['was paused before any sync', 'fault: pause, on: n1', false],
])('a full or slow disk proves nothing while its node %s', async (_, outage, hasUsedDisk) => {
  const user = new InProcessUser({
    'server.mjs': audited(hasUsedDisk ? 5000 : 0, hasUsedDisk),
    'my-server.ts': tutorial.target(),
    'faults.yaml': `
      - { at: 1, for: 9, ${outage} }
      - { at: 7, for: 2, fault: disk-slow, on: n1 }
      - { at: 7, for: 2, fault: disk-full, on: n1 }`,
  });
  const options = '--on sim --no-report -t 10 --recovery 2 --rate 10 --seed 1 --schedule faults.yaml';
  const { faults } = await user.runJson(`test ./my-server.ts ${options}`);
  expect(faults.map(({ effectCount }) => effectCount > 0)).toEqual([true, false, false]);
});
