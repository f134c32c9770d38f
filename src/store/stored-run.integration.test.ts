import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { storedSample } from '../serve/testing/stored-sample.ts';
import { readRun } from './stored-run.ts';

test('a named pipe in a run directory is not opened', async () => {
  const runsDir = scratchDirectory('stored-run-');
  const dir = await storedSample({ runsDir, startedAt: new Date(0), valid: true, opCount: 20 });
  execFileSync('mkfifo', [path.join(dir, 'explanation.json')]);
  const message = expect.stringContaining('explanation.json is not a regular file');
  expect(() => readRun(dir)).toThrow(expect.objectContaining({ code: 'unsafe-path', message }));
});
