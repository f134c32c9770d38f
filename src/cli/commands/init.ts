/**
 * `faultline init`: drafts a description from a user's Compose file or OpenAPI document, or else creates a
 * working target, workload, vitest test and CI job. It prints what to run next.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { UNFINISHED } from '../../catalog/unfinished.ts';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { EXIT } from '../../core/verdict/verdict.ts';
import { ROOT } from '../../deployments/linux/paths.ts';
import { DEFAULT_DIRECTORY, scaffold } from '../../engine/scaffold.ts';
import type { Command, CommandOutcome } from '../command.ts';
import { draftFrom } from '../init/describe.ts';
import type { Terminal } from '../terminal.ts';

const TEMPLATES = path.join(ROOT, 'examples', 'starter');
const FIRST_RUN = '--on sim --nemesis kill --nemesis-interval 2 --time-limit 10 --recovery 5';
const DOCUMENT = /\.(ya?ml|json)$/i;
const LIKELY_SOURCE = /^((docker-)?compose\.ya?ml|(openapi|swagger)\.(ya?ml|json))$/;

export const init: Command = async (options, { terminal }) => {
  const paths = options.list('directory') ?? [DEFAULT_DIRECTORY];
  if (paths.every((each) => DOCUMENT.test(each))) return describe(paths, terminal);
  if (paths.length === 1) return createSample(paths[0]!, terminal);
  throw new BadInputError('bad-argument', 'init takes one directory, or files named *.yaml, *.yml or *.json');
};

async function describe(files: readonly string[], terminal: Terminal): Promise<CommandOutcome> {
  const { file, text, target, summary } = await draftFrom(files);
  const isCreated = create(file, text);
  const next = `npx --no-install faultline test ${quoted(target)} --time-limit 10`;
  const open = text
    .split('\n')
    .flatMap((line, i) => (UNFINISHED.test(line) && !/^ *#/.test(line) ? i + 1 : []));
  const todo = `replace the TODO in ${open.length === 1 ? 'line' : 'lines'} ${open.join(', ')}`;
  const lines = [
    ...(isCreated
      ? [`created  ${file}`, '', summary, `Check its guesses${open.length === 0 ? '' : `, and ${todo}`}.`]
      : [`skipped  ${file} (already exists; remove it to start again)`, '']),
    `${isCreated ? 'Then run' : 'Run'} it without faults, which also checks the description against your system:`,
    `  ${next}`,
    '',
    'When that is VALID, add --nemesis kill,pause. Results go to runs/; add it to .gitignore.',
  ];
  for (const line of lines) terminal.out(line);
  const [created, skipped] = isCreated ? [[file], []] : [[], [file]];
  return { exitCode: EXIT.valid, json: { created, skipped, next } };
}

function createSample(directory: string, terminal: Terminal): CommandOutcome {
  const { target, created, skipped } = scaffold(directory, TEMPLATES);
  const sources = readdirSync('.').filter((name) => LIKELY_SOURCE.test(name));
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
    ...(sources.length === 0
      ? []
      : [
          '',
          'To start from your own system instead:',
          `  npx --no-install faultline init ${sources.join(' ')}`,
        ]),
  ];
  for (const line of lines) terminal.out(line);
  return { exitCode: EXIT.valid, json: { created, skipped, next } };
}

/** Returns false if the file exists. */
function create(file: string, text: string): boolean {
  try {
    writeFileSync(file, text, { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw new BadInputError('cannot-write', `cannot create ${file}: ${messageOf(error)}`, error);
  }
}
