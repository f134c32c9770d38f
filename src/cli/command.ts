/**
 * The definition of a command. Its description is always loaded, for --help; its code is loaded on use, to
 * keep startup fast.
 */

import type { Catalog } from '../catalog.ts';
import type { WorkerLauncher } from '../engine/pool/launcher.ts';
import type { BudgetClock } from '../engine/time-budget.ts';
import type { CommandOutcome } from './command-outcome.ts';
import type { Interrupt } from './interrupt.ts';
import type { Isolation } from './isolation/protocol.ts';
import type { OptionSpecs, Options } from './options/option.ts';
import type { Terminal } from './terminal.ts';

/** The environment of a command. */
export interface Session {
  readonly terminal: Terminal;
  readonly interrupt: Interrupt;
  /** Opens standard input. Default: it is empty. */
  readonly stdin?: () => AsyncIterable<Uint8Array>;
  /** Default: a new one. */
  readonly catalog?: Catalog;
  /** Default: the wall clock. */
  readonly clock?: BudgetClock;
  /** Default: child processes. */
  readonly launcher?: WorkerLauncher;
  /** Default: `check` starts no child process. */
  readonly isolation?: Isolation;
}

export type { CommandOutcome };

export type Command = (options: Options, session: Session) => Promise<CommandOutcome>;

export interface CommandSpec {
  readonly name: string;
  /** Arguments in order, each with its line for --help. The parser does not require them. */
  readonly positionals: Readonly<Record<string, string>>;
  /** The arguments are optional. */
  readonly isOptional?: true;
  /** The single argument may be repeated, and is read as a list. */
  readonly takesMany?: true;
  /** The last argument takes all remaining words, also those after `--`, quoted as for a shell. */
  readonly takesRest?: true;
  /** The words after `--` are a command line. The list option `--` has them unchanged. */
  readonly takesCommand?: true;
  /** It reacts to `Session.interrupt`. Any other command is ended at once by a signal. */
  readonly stopsGracefully?: true;
  readonly summary: string;
  /** Options under the headings that --help shows. */
  readonly groups: Readonly<Record<string, OptionSpecs>>;
  /** The options that most runs need. --help shows only these, and --help-all starts with them. */
  readonly common?: readonly string[];
  /** Examples, shown below the options in --help. */
  readonly epilogue: string;
  load(): Promise<Command>;
}

/** All options of a command by name. */
export function optionsOf(spec: CommandSpec): OptionSpecs {
  return Object.assign({}, ...Object.values(spec.groups)) as OptionSpecs;
}

/** Its arguments as --help shows them: `TARGET`, `[KIND]`. */
export function takesOf(spec: CommandSpec): string[] {
  const many = spec.takesMany === true ? '…' : '';
  const names = Object.keys(spec.positionals).map((name) => name.toUpperCase() + many);
  return spec.isOptional === true ? names.map((name) => `[${name}]`) : names;
}
