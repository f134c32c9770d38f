/** The disk nemeses against a Node program, from the command line to the verdict. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';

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
    '--nemesis power,disk-slow --seeds 2 --op-timeout 0.5 --recovery 8',
  );
  expect(exitCode, stdout).toBe(0);
});

it('the crash point sync-file tears the last record of a log', async () => {
  const { exitCode, stdout } = await soak('--nemesis crash-point --nemesis-targets sync-file --seeds 40');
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
