/** A command in progress: it asks for one step at a time, so the same code can run it or only check it. */
import type fs from 'node:fs';
import type { NodeCommand } from './node-command.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Launch {
  readonly command: NodeCommand;
  readonly environment: Environment;
  readonly cwd: string;
  /** Real directories in which to look for what a relative path or a package name does not find in `cwd`. */
  readonly projects?: readonly string[];
}

export interface Output {
  onStdout(text: string): void;
  onStderr(text: string): void;
}

/** It receives the exit status of each step, and returns its own. */
export type Job<T = number> = Generator<(Launch & Output) | { readonly sleepMs: number }, T, number>;

type Reading = 'existsSync' | 'statSync' | 'readFileSync' | 'realpathSync' | 'openSync' | 'readSync';

export interface Disk extends Pick<typeof fs, Reading | 'closeSync' | 'mkdirSync' | 'rmSync'> {
  /** Makes a real path that a command names visible. */
  expose(path: string): void;
}

export interface JobContext extends Output {
  readonly environment: Environment;
  readonly cwd: string;
  readonly projects: readonly string[];
  readonly disk: Disk;
  readonly hostname: string;
  /** How many scripts it is nested in. */
  readonly depth: number;
}
