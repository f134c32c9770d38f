/** I/O errors and crashes between file calls against a Node program, from the command line to the verdict. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';
import { nightly, sample, scaled } from '../tiers.ts';
import { withoutBaseline } from './without-baseline.ts';

const SOAK =
  'soak ./my-server.ts --on sim --jobs 1 --no-report -t 2 --recovery 1 --rate 20 --nemesis-interval 0.3';

/** The tutorial's server, with code that defines `load` and `save`. */
function userWith(storage: string): InProcessUser {
  const server = tutorial.inMemory().replace(
    'const registers = new Map();',
    `import fs from 'node:fs';
    const read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '');
    const syncDirectory = () => fs.fsyncSync(fs.openSync('.'));
    function replace(file, text) {
      fs.writeFileSync('next', text, { flush: true });
      fs.renameSync('next', file);
      syncDirectory();
    }
    ${storage}
    const registers = new Map(load());
    registers.set = (key, value) => {
      Map.prototype.set.call(registers, key, value);
      save(key, value);
    };`,
  );
  return new InProcessUser({ 'server.mjs': server, 'my-server.ts': tutorial.target() });
}

/** A log with a record per block, which is valid up to its first damaged record. */
const logWith = ({ onError, recover }) => `
  let log;
  function load() {
    const blocks = read('wal').match(/.{512}/gs) ?? [];
    const end = blocks.findIndex((block) => !block.endsWith('\\n'));
    const records = end === -1 ? blocks : blocks.slice(0, end);
    ${recover};
    log = fs.openSync('wal', 'a');
    return records.map((record) => JSON.parse(record));
  }
  function save(key, value) {
    fs.writeFileSync(log, JSON.stringify([key, value]).padEnd(511) + '\\n');
    try { fs.fsyncSync(log); } catch { ${onError}; }
  }`;
const REWRITE = "replace('wal', records.join(''))";
const TRUST = `fs.appendFileSync('wal', ''); fs.truncateSync('wal', records.length * 512);
  fs.fsyncSync(fs.openSync('wal')); syncDirectory()`;

/** A short history, which takes few runs to shrink. */
const SMALL = scaled('-t 1 --concurrency 2 --nemesis-targets fsync', '');
const CACHED = '--nemesis disk-error,power --nemesis-targets fsync --nemesis-option errors=20% -t 6';

describe('disk-error', () => {
  it('finds the data that a retried fsync loses, and the run shrinks and replays', async () => {
    const user = userWith(logWith({ onError: 'fs.fsyncSync(log)', recover: REWRITE }));
    const { exitCode, stdout } = await user.run(`${SOAK} --nemesis disk-error --seeds 20 ${SMALL}`);
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toMatch(/✗ .*linearizable/);
    withoutBaseline();
    const shrunk = await user.run('shrink latest');
    expect(shrunk.stdout, shrunk.stderr).toContain('fail-disk');
    expect((await user.run('replay latest')).exitCode).toBe(1);
  });

  nightly(() => {
    it('finds a recovery that trusts the page cache', async () => {
      const user = userWith(logWith({ onError: 'process.exit(1)', recover: TRUST }));
      const { exitCode, stdout } = await user.run(`${SOAK} ${CACHED} --seeds 20`);
      expect(exitCode, stdout).toBe(1);
      expect(stdout).toMatch(/✗ .*linearizable/);
    });
  });

  it('passes a program that exits, and rewrites its log when it recovers', async () => {
    const user = userWith(logWith({ onError: 'process.exit(1)', recover: REWRITE }));
    const { exitCode, stdout } = await user.run(`${SOAK} ${CACHED} --seeds ${scaled(1, 6)}`);
    expect(exitCode, stdout).toBe(0);
  });
});

describe('crash-point', () => {
  const LOAD = "const load = () => JSON.parse(read('state') || '[]');";
  const STATE = 'JSON.stringify([...registers])';

  it.each(sample(['', '--nemesis-option crash=kill'], 1))(
    'finds a file that is rewritten in place %s',
    async (option) => {
      const user = userWith(`${LOAD} const save = () => {
      fs.writeFileSync('state', ${STATE}, { flush: true });
      syncDirectory();
    };`);
      const { exitCode, stdout } = await user.run(`${SOAK} --nemesis crash-point --seeds 10 ${option}`);
      expect(exitCode, stdout).toBe(1);
      expect(stdout).toMatch(/✗ .*linearizable/);
    },
  );

  it('passes a program that writes, syncs and renames', async () => {
    // After a kill, the name that it reads may not be durable yet.
    const user = userWith(`${LOAD} syncDirectory(); const save = () => replace('state', ${STATE});`);
    const { exitCode, stdout } = await user.run(`${SOAK} --nemesis crash-point --seeds ${scaled(2, 10)}`);
    expect(exitCode, stdout).toBe(0);
  });
});
