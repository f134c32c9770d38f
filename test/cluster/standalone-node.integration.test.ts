/** A node that runs without the harness exits with a message when it cannot start. */
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../setup/scratch.ts';

const SCRIPT = fileURLToPath(new URL('../../dist/src/host/standalone.js', import.meta.url));
const CLUSTER = JSON.stringify({ target: 'raft', addresses: { n1: { host: '127.0.0.1', port: 24_090 } } });

it('does not hang on a relative data directory if its working directory has been deleted', async ({
  signal,
}) => {
  const cwd = scratchDirectory('faultline-standalone-');
  const command = ['rmdir "$0" && exec "$@"', cwd, process.execPath, SCRIPT, CLUSTER, 'n1', 'data/n1'];
  const { exitCode, stderr } = await execa('sh', ['-c', ...command], {
    cwd,
    reject: false,
    cancelSignal: signal,
  });
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/^ENOENT/)]);
});
