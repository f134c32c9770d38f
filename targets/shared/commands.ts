/** Builds a target's command-line client (see `Target.operator`) from a table of commands. */
import {
  BadInputError,
  type ClientProgram,
  type Completion,
  type Env,
  type NodeId,
  unknownName,
} from '../../src/index.ts';
import { Timers } from './timers.ts';

export type Done = (completion: Completion) => void;

/** By usage, such as `put KEY VALUE [LEVEL]`. A usage that ends in `…` takes any number of arguments. */
export type Commands = Readonly<Record<string, (args: readonly unknown[], done: Done) => void>>;

/** Clients retry for as long as the cluster is unavailable, so a command needs a deadline of its own. */
const TIMEOUT_MS = 30_000;

export interface CommandOptions<M> {
  readonly commands: Commands;
  /** Commands without a deadline, because their duration depends on the amount of data. */
  readonly longRunning?: Commands;
  /** The clients that the commands use. Each receives every message. */
  readonly clients: readonly Pick<ClientProgram<M>, 'onMessage' | 'close'>[];
}

export function commandClient<M>(env: Env<M>, options: CommandOptions<M>): ClientProgram<M> {
  const { commands, longRunning, clients } = options;
  const all = { ...commands, ...longRunning };
  const timers = new Timers(env);
  return {
    invoke({ f, value }, done) {
      const args = value as readonly unknown[];
      const usage = usageOf(Object.keys(all), f, args.length);
      const timer =
        usage in commands ? timers.after(TIMEOUT_MS, () => done({ type: 'info', error: 'timeout' })) : null;
      all[usage]!(args, (completion) => {
        timer?.cancel();
        done(completion);
      });
    },
    onMessage(from, message) {
      for (const client of clients) client.onMessage(from, message);
    },
    close() {
      timers.cancelAll();
      for (const client of clients) client.close();
    },
  };
}

/** The usage of the command. Throws `BadInputError` if it is unknown or its argument count is wrong. */
export function usageOf(usages: readonly string[], name: string, count: number): string {
  const names = usages.map((usage) => usage.split(' ')[0]!);
  const usage = usages[names.indexOf(name)];
  if (usage === undefined) throw new BadInputError('unknown-name', unknownName('command', name, names));
  const parameters = usage.split(' ').slice(1);
  const required = parameters.filter((parameter) => /^[A-Z]/.test(parameter)).length;
  if (count >= required && (count <= parameters.length || usage.endsWith('…'))) return usage;
  throw new BadInputError('bad-argument', `usage: ${usage}`);
}

/** `join NODE` and `leave NODE`, performed by the target's membership client. */
export function membershipCommands<M>(nodes: readonly NodeId[], client: ClientProgram<M>): Commands {
  // A change is idempotent, and the client gives up after seconds, as a nemesis needs it to.
  const change =
    (f: string): Commands[string] =>
    ([node], done) =>
      client.invoke({ f, value: choiceArgument('node', node, nodes) }, (completion) =>
        completion.error === 'timeout' ? change(f)([node], done) : done(completion),
      );
  return { 'join NODE': change('join'), 'leave NODE': change('leave') };
}

export function textArgument(name: string, arg: unknown): string {
  if (typeof arg !== 'object' || arg === null) return String(arg);
  throw new BadInputError('bad-argument', `${name} must be text, not a file or a JSON structure`);
}

export function jsonArgument(name: string, arg: unknown): unknown {
  if (!(arg instanceof Uint8Array)) return arg;
  throw new BadInputError('bad-argument', `${name} must be JSON or text, not a file`);
}

export function numberArgument(name: string, arg: unknown): number {
  const text = textArgument(name, arg);
  if (text.trim() !== '' && Number.isFinite(Number(text))) return Number(text);
  throw new BadInputError('bad-argument', `${name} must be a number, not ${JSON.stringify(text)}`);
}

export function integerArgument(name: string, arg: unknown, min = Number.NEGATIVE_INFINITY): number {
  const value = numberArgument(name, arg);
  if (Number.isSafeInteger(value) && value >= min) return value;
  const expected = Number.isFinite(min) ? `an integer from ${min}` : 'an integer';
  throw new BadInputError('bad-argument', `${name} must be ${expected}, not ${textArgument(name, arg)}`);
}

export function choiceArgument<T extends string>(name: string, arg: unknown, choices: readonly T[]): T {
  const text = textArgument(name, arg);
  const choice = choices.find((each) => each === text);
  if (choice === undefined) throw new BadInputError('unknown-name', unknownName(name, text, choices));
  return choice;
}
