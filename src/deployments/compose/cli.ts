/** Runs Docker Compose. faultline never parses a Compose file itself: Compose resolves it to JSON. */
import { execFile, spawn } from 'node:child_process';
import { promisify } from 'node:util';
import { BadInputError } from '../../core/errors.ts';
import type { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { refOf } from '../linux/proc.ts';
import type { ComposeModel } from './model.ts';
import { withPreStartJobs } from './pre-start.ts';

const PROBE_MS_MAX = 30_000;
const OUTPUT_CHARS_MAX = 16 * 1024;
const MESSAGE_CHARS_MAX = 600;
/** Progress (` Container x Started`) and warnings, which precede an error on standard error. */
const NOISE = /^\s+(Container|Network|Volume|Image|Service) |^time=".*level=(warning|info)|^WARN\[|^\s*$/;

/** Not execa: loading it takes about 0.1 s, and every process that loads a Compose target runs Compose. */
const execFileAsync = promisify(execFile);

async function outputOf(program: string, args: readonly string[]): Promise<string | undefined> {
  try {
    return (await execFileAsync(program, args, { timeout: PROBE_MS_MAX })).stdout;
  } catch {
    return undefined;
  }
}

/** The Compose program, as the command line that starts it. */
export type ComposeProgram = readonly [string, ...string[]];

/** Finds the plug-in of the `docker` command, or else a standalone Compose. Version 1 has no JSON output. */
export async function findCompose(): Promise<ComposeProgram> {
  for (const program of [['docker', 'compose'], ['docker-compose']] as const) {
    const version = await outputOf(program[0], [...program.slice(1), 'version', '--short']);
    if (version !== undefined && !/^v?1\./.test(version)) return program;
  }
  throw new BadInputError(
    'no-compose',
    'install Docker Compose 2 or later: "docker compose" and "docker-compose" are missing or older',
  );
}

interface Invocation {
  readonly args: readonly string[];
  readonly input?: string;
  readonly directory?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** Kills the process if the control process dies, so that it creates nothing after the cleanup. */
  readonly cleanup?: CleanupRegistry;
}

/** Compose exited with an error; the message is its own, on one line. */
export class ComposeFailure extends Error {
  readonly stdout: string;

  constructor(message: string, stdout = '') {
    super(message);
    this.stdout = stdout;
  }
}

/** Resolves to the standard output once the process has exited, also if it was aborted. */
export function runCompose([program, ...prefix]: ComposeProgram, invocation: Invocation): Promise<string> {
  const { args, input = '', directory, environment, signal, cleanup } = invocation;
  // Its own process group: the `docker` command runs the plug-in as a child.
  const child = spawn(program, [...prefix, '--ansi', 'never', ...args], {
    env: { ...process.env, ...environment },
    cwd: directory,
    detached: true,
  });
  const ref = child.pid === undefined ? null : refOf(child.pid);
  if (ref !== null) cleanup?.watch('compose', ref);
  const abort = (): void => {
    try {
      process.kill(-child.pid!, 'SIGKILL');
    } catch {
      // It has just exited.
    }
  };
  signal?.addEventListener('abort', abort);
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-OUTPUT_CHARS_MAX);
  });
  child.stdin.on('error', () => {}).end(input);
  return new Promise((resolve, reject) => {
    child.once('error', (error) => reject(new ComposeFailure(error.message)));
    child.once('close', (code) => {
      signal?.removeEventListener('abort', abort);
      if (ref !== null) cleanup?.forget('compose', ref);
      if (code === 0) resolve(stdout);
      else reject(new ComposeFailure(errorOf(stderr) || `Compose exited with code ${code}`, stdout));
    });
  });
}

function errorOf(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => !NOISE.test(line));
  const text = [...new Set(lines.map((line) => line.trim()))].join('; ');
  const short = text.length <= MESSAGE_CHARS_MAX ? text : `…${text.slice(-MESSAGE_CHARS_MAX)}`;
  return short.replaceAll('Error response from daemon: ', '');
}

export interface ModelSource {
  /** If there are none, Compose selects them in the directory, with the override file. */
  readonly files: readonly string[];
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** The files merged, interpolated and normalized. Needs no engine. */
export async function readModel(program: ComposeProgram, source: ModelSource): Promise<ComposeModel> {
  const { files, directory, environment } = source;
  const args = [...files.flatMap((file) => ['-f', file]), 'config', '--format', 'json'];
  const read = (...name: readonly string[]) =>
    runCompose(program, { args: [...name, ...args], environment, ...(files.length === 0 && { directory }) });
  let output: string;
  try {
    // Compose cannot derive a project name from every directory name.
    output = await read().catch((error: Error) =>
      /project name/.test(error.message) ? read('-p', 'faultline') : Promise.reject(error),
    );
  } catch (error) {
    if (!(error instanceof ComposeFailure)) throw error;
    const what = files.join(' and ') || `the project in ${directory}`;
    throw new BadInputError('bad-compose-file', `Compose rejects ${what}: ${error.message}`);
  }
  return withPreStartJobs(parseModel(output, program));
}

function parseModel(output: string, program: ComposeProgram): ComposeModel {
  try {
    return JSON.parse(output) as ComposeModel;
  } catch (error) {
    const message = `"${program.join(' ')} config --format json" printed no JSON, a bug of Compose 2.25.0; upgrade Compose`;
    throw new BadInputError('no-compose', message, error);
  }
}
