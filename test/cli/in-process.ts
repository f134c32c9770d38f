/**
 * A `User` whose commands run inside the test's process, one at a time. Starting a process costs about a
 * second, and a call into loaded modules milliseconds. Use it for tests of output and exit codes; tests of
 * signals, crashes and separate processes need `User`.
 *
 * The workers that run seeds, trials and variants are in this process too, one to a pool, whatever `--jobs`
 * says. Budgets are spent on a clock that stands still, unless `runHere` is given `jobMs`. The workers of
 * `bisect` and of `explain`'s fault localization change their process, so they are always forked.
 */
import { createRequire } from 'node:module';
import { Readable, Writable } from 'node:stream';
import type * as interrupt from '../../src/cli/interrupt.ts';
import type * as invocation from '../../src/cli/invocation.ts';
import { ownArguments } from '../../src/cli/own-arguments.ts';
import type * as terminal from '../../src/cli/terminal.ts';
import { inlineWorkers } from '../inline-workers.ts';
import { type CliResult, COMMAND, User } from './user.ts';

const load = createRequire(COMMAND);
// It starts its service in the directory in which it was loaded, and a user's directory does not last.
load('esbuild');
const { Interrupt } = load('./cli/interrupt.js') as typeof interrupt;
const { Invocation } = load('./cli/invocation.js') as typeof invocation;
const { Terminal } = load('./cli/terminal.js') as typeof terminal;

/** Commands are serialized, because the working directory belongs to the whole process. */
let queue: Promise<unknown> = Promise.resolve();

export class InProcessUser extends User {
  override run(words: string): Promise<CliResult> {
    return this.runHere(words);
  }

  /**
   * Like `run`, with options. Each seed or trial takes `jobMs` of the command's budget. The user
   * interrupts the command when that clock reaches `interruptMs`. The process has taken `startupMs` to start.
   * `input` is its standard input.
   */
  runHere(
    words: string | readonly string[],
    { jobMs = 0, interruptMs = Infinity, startupMs = 0, input = '' } = {},
  ): Promise<CliResult> {
    const args = typeof words === 'string' ? words.split(' ').filter((word) => word !== '') : words;
    const answer = queue.then(() => runIn(this.dir, args, jobMs, interruptMs, startupMs, input));
    queue = answer.catch(() => {});
    return answer;
  }
}

async function runIn(
  directory: string,
  args: readonly string[],
  jobMs: number,
  interruptMs: number,
  startupMs: number,
  input: string,
): Promise<CliResult> {
  const [stdout, stderr] = [capture(), capture()];
  const streams = { stdout: stdout.stream, stderr: stderr.stream };
  const terminal = new Terminal({
    json: ownArguments(args).includes('--json'),
    ...streams,
    env: process.env,
  });
  const { clock, launcher } = inlineWorkers({ jobMs });
  const interrupt = new Interrupt();
  clock.timeout(interruptMs).addEventListener('abort', () => interrupt.abort());
  clock.advance(startupMs);
  const previous = process.cwd();
  process.chdir(directory);
  try {
    const exitCode = await new Invocation(args, {
      terminal,
      interrupt,
      clock,
      launcher,
      stdin: () => Readable.from([Buffer.from(input)]),
    }).run();
    return { exitCode, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    await launcher.settled();
    process.chdir(previous);
  }
}

/** A stream, and the text written to it without the final newline, as execa reports it. */
function capture() {
  let text = '';
  const stream = new Writable({
    write(chunk, _, done) {
      text += String(chunk);
      done();
    },
  });
  return { stream: stream as NodeJS.WriteStream, text: () => text.replace(/\n$/, '') };
}
