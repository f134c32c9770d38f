/**
 * Client for the admin command line. An operation takes one argument: JSON (see `client/parse-specs.ts`), an
 * id, or a node name. A rejected command fails with the reason.
 */

import {
  BadInputError,
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
} from '../../../src/index.ts';
import { textArgument, usageOf } from '../../shared/commands.ts';
import { Timers } from '../../shared/timers.ts';
import { parseJob, parseSchedule, parseTenant } from '../client/parse-specs.ts';
import { type Rejections, RpcClient } from '../client/rpc-client.ts';
import type { Message } from '../messages.ts';
import type { Command } from '../rules/commands.ts';
import type { Query } from '../rules/queries.ts';

type Done = (completion: Completion) => void;

const POLL_MS = 200;
const USAGES: readonly string[] = [
  ...['submit JOB', 'cancel ID', 'retry ID', 'plan SCHEDULE', 'unplan ID', 'tenant TENANT'],
  ...['drain NODE', 'resume NODE', 'job ID', 'runs ID', 'shares', 'ledger'],
];

export class OperatorClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #timers: Timers;
  readonly #rpc: RpcClient;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#timers = new Timers(env);
    this.#rpc = new RpcClient(env, node);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    const args = value as readonly unknown[];
    const [arg] = args;
    // Programs pass null to the commands that take no argument.
    const isPlaceholder = args.length === 1 && (f === 'shares' || f === 'ledger') && (arg ?? null) === null;
    usageOf(USAGES, f, isPlaceholder ? 0 : args.length);
    const query = this.#queryOf(f, arg);
    if (query !== undefined) this.#rpc.query(query, (result) => done({ type: 'ok', value: result }));
    else {
      const command = this.#commandOf(f, arg);
      this.#rpc.command(command, (rejections) => this.#settle(command, rejections, done));
    }
  }

  #queryOf(f: string, arg: unknown): Query | undefined {
    if (f === 'job') return { kind: 'job', job: textArgument('ID', arg) };
    if (f === 'runs') return { kind: 'runs', schedule: textArgument('ID', arg) };
    return f === 'shares' || f === 'ledger' ? { kind: f } : undefined;
  }

  #commandOf(f: string, arg: unknown): Command {
    switch (f) {
      case 'submit':
        return { kind: 'submit', jobs: [parseJob(arg)] };
      case 'plan':
        return { kind: 'plan', schedule: parseSchedule(arg, this.#env.now()) };
      case 'tenant':
        return { kind: 'tenant', tenant: parseTenant(arg) };
      case 'cancel':
      case 'retry':
        return { kind: f, job: textArgument('ID', arg) };
      case 'unplan':
        return { kind: 'unplan', schedule: textArgument('ID', arg) };
      default:
        return { kind: 'drain', node: this.#numberOf(arg), isDraining: f === 'drain' };
    }
  }

  #numberOf(arg: unknown): number {
    const { nodes } = this.#env;
    const number = 1 + nodes.indexOf(textArgument('NODE', arg));
    if (number > 0) return number;
    throw new BadInputError(
      'unknown-name',
      `there is no node ${JSON.stringify(arg)}, only ${nodes.join(', ')}`,
    );
  }

  #settle(command: Command, rejections: Rejections, done: Done): void {
    const rejection =
      rejections === null ? 'the outcome is unknown; retry the command' : rejections.join('; ');
    if (rejection !== '') throw new BadInputError('bad-argument', rejection);
    if (command.kind === 'drain' && command.isDraining) this.#untilIdle(command.node, done);
    else done({ type: 'ok', value: 'done' });
  }

  /** Polls until the drained worker has finished its jobs and is safe to remove. */
  #untilIdle(node: number, done: Done): void {
    this.#rpc.query({ kind: 'worker', node }, (result) => {
      if (result?.kind === 'worker' && result.leases === 0) done({ type: 'ok', value: 'idle' });
      else this.#timers.after(POLL_MS, () => this.#untilIdle(node, done));
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#rpc.onMessage(from, message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#rpc.close();
  }
}
