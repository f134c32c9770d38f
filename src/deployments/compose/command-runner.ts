/** The client of the workload `test-commands`: executes the commands of one template in their containers. */
import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import type { AsyncClient } from '../../core/client.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Completion, Invocation } from '../../core/history/op.ts';
import { unknownName } from '../../core/nearest.ts';
import type { NodeId } from '../../core/node.ts';
import { KeyedRandom } from '../../core/random.ts';
import {
  type CommandKind,
  type CommandListing,
  type CommandResult,
  commandKind,
  type TestCommand,
} from '../../core/test-command.ts';
import { LineSplitter } from '../../env/real/host-protocol.ts';
import { assertionEnvironment } from '../linux/assertion-files.ts';
import { MARKER_VARIABLE } from '../linux/resources.ts';
import { exitCodeOf } from './exec.ts';
import { type FoundCommand, pathOf, TEST_DIRECTORY } from './find-commands.ts';
import { outputDirectory } from './project.ts';
import type { ServiceNode } from './service-node.ts';

/** How long a command may outlast the load before it is killed. */
const GRACE_MS = 30_000;
/** The same in a template that ends only with `eventually_` commands, whose drivers often loop forever. */
const EVENTUALLY_GRACE_MS = 5000;
/** This is enough for an uncaught error of Node, whose message precedes its stack and its cause. */
const OUTPUT_LINES = 40;
const LINE_CHARS_MAX = 300;
const SIGKILL_EXIT = 137;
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

export interface CommandRunnerOptions {
  readonly commands: readonly FoundCommand[];
  readonly nodes: ReadonlyMap<NodeId, ServiceNode>;
  readonly seed: number;
  readonly loadMs: number;
  readonly onLog: (node: NodeId, text: string) => void;
  /** Kills the processes in the node's container that inherited the marker. */
  readonly killMarked: (node: ServiceNode, marker: string) => Promise<void>;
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
    this.#loadEndsMs ??= performance.now() + this.#options.loadMs;
    if (f === 'setup') {
      this.#setup ??= this.#runFirst(signal);
      return { type: 'ok', value: await this.#setup };
    }
    if (f === 'list-final') return { type: 'ok', value: await this.#listFinal() };
    const { service, command } = value as TestCommand;
    const found = this.#options.commands.find((each) => each.service === service && each.command === command);
    if (found === undefined) return { type: 'fail', error: 'not-supported' };
    if (this.#options.nodes.get(service)!.view.state !== 'up') return { type: 'fail', error: 'unavailable' };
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
    const leftMs = Math.max(0, this.#loadEndsMs! - performance.now()) + graceMs;
    const deadline = isFinal ? undefined : setTimeout(abort, leftMs);
    closed.addEventListener('abort', abort);
    const running = this.#execute(found, stop.signal);
    this.#running.add(running);
    let result: CommandResult | undefined;
    try {
      result = await running;
      return result;
    } finally {
      this.#wasCutShort ||= (result?.exitCode ?? null) === null;
      clearTimeout(deadline);
      closed.removeEventListener('abort', abort);
      this.#running.delete(running);
    }
  }

  async #execute(found: FoundCommand, stop: AbortSignal): Promise<CommandResult> {
    const { service, command } = found;
    const node = this.#options.nodes.get(service)!;
    const { incarnation } = node;
    const marker = randomUUID();
    const file = `${marker}.jsonl`;
    const variables = { ...assertionEnvironment(outputDirectory(service), file), [MARKER_VARIABLE]: marker };
    await node.agent.call('openOutput', file);
    const exec = await node.container.exec({
      Cmd: [pathOf(found)],
      Env: Object.entries(variables).map(([name, text]) => `${name}=${text}`),
      AttachStdout: true,
      AttachStderr: true,
    });
    const stream = await exec.start({ hijack: true, stdin: false });
    const output: string[] = [];
    const [stdout, stderr] = [0, 1].map(() => {
      const lines = new LineSplitter((line) => this.#onOutput(found, line, output));
      const part = new PassThrough().setEncoding('utf8').on('data', (text: string) => lines.push(text));
      stream.once('close', () => lines.end());
      return part;
    });
    node.container.modem.demuxStream(stream, stdout!, stderr!);
    await new Promise((resolve) => {
      stream.once('close', resolve).on('error', () => {});
      stream.once('end', () => stream.destroy());
      stop.addEventListener('abort', resolve);
      if (stop.aborted) resolve(undefined);
    });
    let exitCode = await exitCodeOf(exec, stop);
    if (exitCode === null) await this.#options.killMarked(node, marker);
    stream.destroy();
    // The engine may report the command's death before that of its container.
    if (exitCode !== 0 && (node.incarnation !== incarnation || (await diedWith(node, exitCode))))
      exitCode = null;
    await node.agent.call('finishOutput', file);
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

async function diedWith(node: ServiceNode, exitCode: number | null): Promise<boolean> {
  if (exitCode !== SIGKILL_EXIT) return false;
  const { Running, Restarting } = await node.state();
  return !Running || Restarting;
}
