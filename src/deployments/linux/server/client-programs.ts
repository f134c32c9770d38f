/**
 * A pool of client programs, with one spare per node. A program can take a second to start, and no operation
 * should wait for that.
 */

import { assert } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { execProblem } from '../../../runtimes/exec-problem.ts';
import type { CommandLine, ServerNode } from '../../../target/server-target.ts';
import { type ClientLauncher, realClientLauncher } from './client-process.ts';
import { LineClient } from './line-client.ts';

export interface ClientProgramsOptions {
  readonly command: CommandLine;
  /** Default: the command runs as a real process. */
  readonly launch?: ClientLauncher | undefined;
  /** The prefix of the command of a real process. */
  readonly wrapper?: readonly string[] | undefined;
  readonly nodes: readonly ServerNode[];
  readonly onLog: (node: NodeId, text: string) => void;
}

export class ClientPrograms {
  /** Whether any of them has replied to an operation. */
  hasReplied = false;
  readonly #options: ClientProgramsOptions;
  readonly #waiting = new Map<NodeId, LineClient[]>();
  /** The clients that are real processes. Some may have ended. */
  #started: LineClient[] = [];

  constructor(options: ClientProgramsOptions) {
    this.#options = options;
  }

  /** Resolves when `countPerNode` clients are ready for each node. Rejects with the first failure. */
  async prepare(countPerNode: number): Promise<void> {
    const { nodes } = this.#options;
    for (const { id } of nodes)
      this.#waiting.set(
        id,
        Array.from({ length: countPerNode }, () => this.#start(id)),
      );
    await Promise.all([...this.#waiting.values()].flat().map((client) => client.ready));
  }

  /** What must be installed before a client can start, if anything. */
  toInstall(): string | undefined {
    const { command, launch } = this.#options;
    // The simulator has its own launcher, which has checked the program before the run.
    return launch === undefined ? execProblem(command[0]!)?.toInstall : undefined;
  }

  /** Resolves to a client that is ready. */
  async take(node: NodeId): Promise<LineClient> {
    const waiting = this.#waiting.get(node) ?? [];
    const client = waiting.shift() ?? this.#start(node);
    if (waiting.length === 0) this.#waiting.set(node, [this.#start(node)]);
    await client.ready;
    return client;
  }

  /** Of the programs in use. A spare has no request, and may be busy starting. */
  get pids(): number[] {
    const spares = new Set([...this.#waiting.values()].flat());
    return this.#started.filter((each) => !spares.has(each)).flatMap(({ pid }) => pid ?? []);
  }

  close(): void {
    for (const client of [...this.#waiting.values()].flat()) client.close();
    this.#waiting.clear();
  }

  #start(id: NodeId): LineClient {
    const { command, wrapper = [], nodes, onLog } = this.#options;
    const { launch = realClientLauncher([...wrapper, ...command]) } = this.#options;
    const node = nodes.find((each) => each.id === id);
    assert(node !== undefined, `there is no node ${id}`);
    const onReply = (): void => {
      this.hasReplied = true;
    };
    const client = new LineClient({ command, launch, node, onLog: (text) => onLog(id, text), onReply });
    this.#started = [...this.#started, client].filter(({ pid }) => pid !== undefined);
    return client;
  }
}
