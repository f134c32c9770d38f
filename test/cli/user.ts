/**
 * A user at the command line: a temporary directory with their modules, in which the built CLI runs as a
 * separate process.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { scratchDirectory } from '../setup/scratch.ts';

export const COMMAND = fileURLToPath(new URL('../../dist/src/cli.js', import.meta.url));

export interface CliResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** The fields of `--json` output that tests read; docs/reference/json.md has the rest. */
export interface JsonOutput {
  readonly version: number;
  readonly valid: boolean | 'unknown';
  readonly run: string;
  readonly seed: number;
  readonly traceHash: string;
  readonly error?: { readonly code: string; readonly message: string };
  readonly [field: string]: unknown;
}

export type Started = ReturnType<typeof start>;

function start(words: string, cwd: string) {
  const args = words.split(' ').filter((word) => word !== '');
  // execa must never force-kill it: tests observe how the command handles a signal, even under load.
  const options = { reject: false, cwd, stdin: 'ignore', forceKillAfterDelay: false } as const;
  return execa(process.execPath, [COMMAND, ...args], options);
}

export class User {
  readonly dir = scratchDirectory('faultline-user-');

  constructor(files: Readonly<Record<string, string | Uint8Array>> = {}) {
    for (const [name, text] of Object.entries(files)) this.write(name, text);
  }

  write(name: string, text: string | Uint8Array): void {
    const file = path.join(this.dir, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  read(...parts: readonly string[]): string {
    return readFileSync(path.join(this.dir, ...parts), 'utf8');
  }

  /** The names of the stored runs, oldest first. */
  runs(): string[] {
    return readdirSync(path.join(this.dir, 'runs')).filter((name) => name !== 'latest');
  }

  /** Starts `faultline WORDS`; the words are split at spaces. */
  start(words: string): Started {
    return start(words, this.dir);
  }

  async run(words: string): Promise<CliResult> {
    const { exitCode, stdout, stderr } = await this.start(words);
    return { exitCode, stdout, stderr };
  }

  /** Runs with `--json`. Standard output must be exactly one object. */
  async runJson(words: string): Promise<JsonOutput & { readonly exitCode: number | undefined }> {
    const { exitCode, stdout } = await this.run(`${words} --json`);
    return { ...(JSON.parse(stdout) as JsonOutput), exitCode };
  }
}
