/**
 * A user at the command line: a folder of their own with their modules in it, and the built command started
 * there in a process of its own. Whatever a test says about `faultline` is what such a user would see.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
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

/** What is looked at in an object of `--json`; docs/reference/json.md has the rest. */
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
  // Never killed by execa: tests look at how the command itself answers a signal, however busy we are.
  const options = { reject: false, cwd, stdin: 'ignore', forceKillAfterDelay: false } as const;
  return execa(process.execPath, [COMMAND, ...args], options);
}

export class User {
  readonly dir = scratchDirectory('faultline-user-');

  constructor(files: Readonly<Record<string, string | Uint8Array>> = {}) {
    for (const [name, text] of Object.entries(files)) this.write(name, text);
  }

  write(name: string, text: string | Uint8Array): void {
    writeFileSync(path.join(this.dir, name), text);
  }

  read(...parts: readonly string[]): string {
    return readFileSync(path.join(this.dir, ...parts), 'utf8');
  }

  /** Names of the stored runs, in order of time. */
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

  /** The one object that `--json` prints, and nothing else may. */
  async runJson(words: string): Promise<JsonOutput & { readonly exitCode: number | undefined }> {
    const { exitCode, stdout } = await this.run(`${words} --json`);
    return { ...(JSON.parse(stdout) as JsonOutput), exitCode };
  }

  /** @deprecated Use `run`. */
  types(words: string): Promise<CliResult> {
    return this.run(words);
  }

  /** @deprecated Use `runJson`. */
  asks(words: string): ReturnType<User['runJson']> {
    return this.runJson(words);
  }
}
