/** A command in progress: it asks for one step at a time, so the same code can run it or only check it. */
import type fs from 'node:fs';
import type { CommandContext, Environment, Output } from '../../program-runtime.ts';
import type { NodeCommand } from './node-command.ts';

export interface Launch extends CommandContext {
  readonly command: NodeCommand;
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
