/** The client of the workload `test-commands`: executes the commands of one template in their containers. */
import type { AsyncClient } from '../../../core/client.ts';
import { BadInputError } from '../../../core/errors.ts';
import type { Completion, Invocation } from '../../../core/history/op.ts';
import { unknownName } from '../../../core/nearest.ts';
import type { NodeId } from '../../../core/node.ts';
import { KeyedRandom } from '../../../core/random.ts';
import {
  type CommandKind,
  type CommandListing,
  type CommandResult,
  commandKind,
  type TestCommand,
} from '../../../core/test-command.ts';
import type { ControlClock } from '../../server/timeout.ts';
import { type FoundCommand, TEST_DIRECTORY } from './find-commands.ts';

/** How long a command may outlast the load before it is killed. */
const GRACE_MS = 30_000;
/** The same in a template that ends only with `eventually_` commands, whose drivers often loop forever. */
const EVENTUALLY_GRACE_MS = 5000;
/** This is enough for an uncaught error of Node, whose message precedes its stack and its cause. */
const OUTPUT_LINES = 40;
const LINE_CHARS_MAX = 300;
const LOAD_KINDS: readonly CommandKind[] = [
  'parallel_driver',
  'serial_driver',
  'singleton_driver',
  'anytime',
];

/** The commands of the requested template, or of one that the seed selects. Throws `BadInputError`. */
export function selectTemplate(
  all: readonly FoundCommand[],
  requested: string,
  seed: number,
): FoundCommand[] {
  const templates = [...new Set(all.map(({ template }) => template))].sort();
  if (templates.length === 0)
    throw new BadInputError(
      'no-test-commands',
      `no service has a test command in ${TEST_DIRECTORY}/${requested}`,
    );
  const template = requested || templates[seed % templates.length]!;
  if (!templates.includes(template))
    throw new BadInputError('unknown-name', unknownName('test template', template, templates));
  const commands = all.filter((each) => each.template === template);
  if (commands.some(({ command }) => LOAD_KINDS.includes(commandKind(command)!))) return commands;
  const prefixes = LOAD_KINDS.map((kind) => `${kind}_`).join(', ');
  throw new BadInputError(
    'no-test-commands',
    `the test template "${template}" needs a command that starts with one of ${prefixes}`,
  );
}

/** The containers in which the commands run: those of an engine, or of the simulator. */
export interface CommandContainers {
  isUp(service: NodeId): boolean;
  /** Resolves to the exit code, or to null if the command was killed: by `stop`, or with its container. */
  execute(found: FoundCommand, stop: AbortSignal, onLine: (line: string) => void): Promise<number | null>;
}

export interface CommandRunnerOptions {
  readonly commands: readonly FoundCommand[];
  readonly containers: CommandContainers;
  readonly clock: ControlClock;
  readonly seed: number;
  readonly loadMs: number;
  readonly onLog: (node: NodeId, text: string) => void;
}

export class CommandRunner {
  readonly #options: CommandRunnerOptions;
  readonly #running = new Set<Promise<unknown>>();
  #setup: Promise<CommandListing> | undefined;
  #loadEndsMs: number | undefined;
  #wasCutShort = false;

  constructor(options: CommandRunnerOptions) {
    this.#options = options;
  }

  /** Closing the client kills its command. */
  client(): AsyncClient {
    const closed = new AbortController();
    const client = {
      servingNode: undefined as NodeId | undefined,
      invoke: (op: Invocation) => {
        client.servingNode = op.f === 'run' ? (op.value as TestCommand).service : undefined;
        return this.#invoke(op, closed.signal).finally(() => {
          if (op.f === 'setup') client.servingNode = this.#first?.service;
        });
      },
      close: () => closed.abort(),
    };
    return client;
  }

  /** Resolves when no command is running or being killed. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  async #invoke({ f, value }: Invocation, signal: AbortSignal): Promise<Completion> {
    this.#loadEndsMs ??= this.#options.clock.monotonicMs() + this.#options.loadMs;
    if (f === 'setup') {
      this.#setup ??= this.#runFirst(signal);
      return { type: 'ok', value: await this.#setup };
    }
    if (f === 'list-final') return { type: 'ok', value: await this.#listFinal() };
    const { service, command } = value as TestCommand;
    const found = this.#options.commands.find((each) => each.service === service && each.command === command);
    if (found === undefined) return { type: 'fail', error: 'not-supported' };
    if (!this.#options.containers.isUp(service)) return { type: 'fail', error: 'unavailable' };
    const result = await this.#run(found, signal);
    return result.exitCode === null
      ? { type: 'info', value: result, error: 'killed' }
      : { type: 'ok', value: result };
  }

  get #first(): FoundCommand | undefined {
    const firsts = this.#ofKind('first');
    return firsts.length === 0
      ? undefined
      : new KeyedRandom(this.#options.seed, 'first command').at(0).pick(firsts);
  }

  async #runFirst(signal: AbortSignal): Promise<CommandListing> {
    const listing = { template: this.#options.commands[0]!.template, commands: this.#listed(...LOAD_KINDS) };
    const first = this.#first;
    if (first === undefined) return listing;
    return { ...listing, first: await this.#run(first, signal) };
  }

  /** `finally_` commands may assume that every other command has run to its end. */
  async #listFinal(): Promise<CommandListing> {
    await this.idle();
    const { template, first } = (await this.#setup) ?? { template: this.#options.commands[0]!.template };
    if (first !== undefined && first.exitCode !== 0) return { template, commands: [] };
    const [finals, eventuals] = [this.#listed('finally'), this.#listed('eventually')];
    if (this.#wasCutShort) return { template, commands: eventuals, skipped: finals };
    return { template, commands: [...finals, ...eventuals] };
  }

  #ofKind(...kinds: readonly CommandKind[]): FoundCommand[] {
    return this.#options.commands.filter(({ command }) => kinds.includes(commandKind(command)!));
  }

  #listed(...kinds: readonly CommandKind[]): TestCommand[] {
    return this.#ofKind(...kinds).map(({ service, command }) => ({ service, command }));
  }

  async #run(found: FoundCommand, closed: AbortSignal): Promise<CommandResult> {
    const isFinal = ['finally', 'eventually'].includes(commandKind(found.command)!);
    const stop = new AbortController();
    const abort = () => stop.abort();
    const expectsKills = this.#ofKind('finally').length === 0 && this.#ofKind('eventually').length > 0;
    const graceMs = expectsKills ? EVENTUALLY_GRACE_MS : GRACE_MS;
    const { clock } = this.#options;
    const leftMs = Math.max(0, this.#loadEndsMs! - clock.monotonicMs()) + graceMs;
    const cancelDeadline = isFinal ? undefined : clock.after(leftMs, abort);
    closed.addEventListener('abort', abort);
    const running = this.#execute(found, stop.signal);
    this.#running.add(running);
    let result: CommandResult | undefined;
    try {
      result = await running;
      return result;
    } finally {
      this.#wasCutShort ||= (result?.exitCode ?? null) === null;
      cancelDeadline?.();
      closed.removeEventListener('abort', abort);
      this.#running.delete(running);
    }
  }

  async #execute(found: FoundCommand, stop: AbortSignal): Promise<CommandResult> {
    const { service, command } = found;
    const output: string[] = [];
    const onLine = (line: string): void => this.#onOutput(found, line, output);
    const exitCode = await this.#options.containers.execute(found, stop, onLine);
    return { service, command, exitCode, ...(exitCode !== 0 && { output }) };
  }

  #onOutput({ service, command }: FoundCommand, line: string, output: string[]): void {
    if (line.trim() === '') return;
    output.push(line.slice(0, LINE_CHARS_MAX));
    if (output.length > OUTPUT_LINES) output.shift();
    // A JSON line stays as it is, because it may be an assertion.
    this.#options.onLog(service, line.startsWith('{') ? line : `${command}: ${line}`);
  }
}
