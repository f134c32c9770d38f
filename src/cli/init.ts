/**
 * `faultline init`: creates a working target, workload, vitest test and CI job, and prints what to run next.
 */
import path from 'node:path';
import { EXIT } from '../core/verdict/verdict.ts';
import { ROOT } from '../deployments/linux/paths.ts';
import { DEFAULT_DIRECTORY, scaffold } from '../engine/scaffold.ts';
import type { Command } from './command.ts';

const TEMPLATES = path.join(ROOT, 'examples', 'starter');
const FIRST_RUN = '--on sim --nemesis kill --nemesis-interval 2 --time-limit 10 --recovery 5';

export const init: Command = async (options, { terminal }) => {
  const { target, created, skipped } = scaffold(options.text('directory') ?? DEFAULT_DIRECTORY, TEMPLATES);
  const next = `npx --no-install faultline test ${target} ${FIRST_RUN}`;
  const lines = [
    ...created.map((file) => `created  ${file}`),
    ...skipped.map((file) => `skipped  ${file} (already exists)`),
    '',
    'Run the sample server in the simulator, kill it under load, and check the history:',
    `  ${next}`,
    '',
    'Add --set storage=memory to see a bug being caught. Then put your own system into target.ts.',
    'The simulator replays every failure. For a system that it cannot run, use --on local.',
    'The test file needs vitest: npm install --save-dev vitest. Results go to runs/; add it to .gitignore.',
  ];
  for (const line of lines) terminal.out(line);
  return { exitCode: EXIT.valid, json: { created, skipped, next } };
};
