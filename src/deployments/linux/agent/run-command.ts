/** Runs a system program without a shell, and captures its output. */
import { execFile } from 'node:child_process';
import { FaultlineError } from '../../../core/errors.ts';

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const TIMEOUT_MS = 20_000;

export interface CommandOptions {
  /** Fed to its standard input. */
  readonly input?: string;
  readonly cwd?: string;
  /** Added to our own environment. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

/** Resolves to its standard output. Throws a `FaultlineError` with the last line of its standard error. */
export function runCommand(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const [program, ...args] = argv as [string, ...string[]];
  return new Promise((resolve, reject) => {
    const settings = {
      maxBuffer: OUTPUT_BYTES_MAX,
      timeout: options.timeoutMs ?? TIMEOUT_MS,
      killSignal: 'SIGKILL' as const,
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
      env: { ...process.env, ...options.environment },
    };
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(commandError(argv, error, stderr));
    });
    child.stdin?.on('error', () => {}).end(options.input ?? '');
  });
}

function commandError(argv: readonly string[], error: Error, stderr: string): FaultlineError {
  const [program] = argv;
  if ((error as NodeJS.ErrnoException).code === 'ENOENT')
    return new FaultlineError(
      'no-such-program',
      `install ${program}: the node's machine lacks that program`,
      error,
    );
  const diagnostic = stderr.trim().split('\n').at(-1) || error.message;
  return new FaultlineError('command-failed', `"${argv.join(' ')}" failed: ${diagnostic}`, error);
}
