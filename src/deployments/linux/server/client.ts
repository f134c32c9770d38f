/**
 * The client of one process for an external server. It connects on the first operation and reconnects after
 * every thrown error, because the connection may be broken.
 *
 * A thrown error is indefinite unless the target's `errors` table says otherwise. That includes ECONNREFUSED:
 * a library that retries throws only its last error, and an earlier attempt may have been applied.
 */
import type { AsyncClient, Client } from '../../../core/client.ts';
import { messageOf } from '../../../core/errors.ts';
import type { Completion, Invocation, OpExchange } from '../../../core/history/op.ts';
import type { NodeId } from '../../../core/node.ts';
import { formatFrame, framesOf } from '../../../core/stack.ts';

export interface ServerClientOptions {
  /** The node that the client is opened for. Undefined behind a load balancer. */
  readonly node: NodeId | undefined;
  /** The node for the next operation. The client stays where it is if there is none. */
  readonly route?: () => NodeId | undefined;
  /** Whether the node that `route` has chosen is a follower, which must get no requests. */
  readonly isFollower?: (node: NodeId) => boolean;
  readonly open: (node: NodeId | undefined) => AsyncClient | Promise<AsyncClient>;
  /** Whether the node is rejoining its cluster, and must get no requests yet. */
  readonly isOutside?: ((node: NodeId) => boolean) | undefined;
  readonly errors: Readonly<Record<string, string>>;
  /** Receives a description of each failed connection and each undeclared error. */
  readonly onError: (message: string) => void;
  readonly onDone: () => void;
}

const CAUSES_MAX = 10;

export class ServerClientProcess implements Client {
  readonly #options: ServerClientOptions;
  #node: NodeId | undefined;
  #client: Promise<AsyncClient> | null = null;
  /** The client of the current operation, once it has connected. */
  #connected: AsyncClient | undefined;
  /** That of the operation in flight. */
  #abort: AbortController | undefined;
  #isClosed = false;

  constructor(options: ServerClientOptions) {
    this.#options = options;
    this.#node = options.node;
  }

  get servingNode(): NodeId | undefined {
    return this.#connected?.servingNode ?? this.#node;
  }

  shownExchanges(value: unknown): readonly OpExchange[] | undefined {
    return this.#connected?.shownExchanges?.(value);
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    this.#abort = new AbortController();
    void this.#completionOf(op, this.#abort.signal).then((completion) => {
      this.#abort = undefined;
      if (this.#isClosed) return;
      done(completion);
      this.#options.onDone();
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#abort?.abort();
    this.#drop();
    return Promise.resolve();
  }

  /** Does not wait for `close`, which may hang with the server. */
  #drop(): void {
    const open = this.#client;
    this.#client = null;
    open?.then((client) => client.close?.()).catch(() => {});
  }

  async #completionOf(op: Invocation, signal: AbortSignal): Promise<Completion> {
    let client: AsyncClient;
    this.#connected = undefined;
    const node = this.#options.route?.() ?? this.#node;
    if (node !== this.#node) this.#drop();
    this.#node = node;
    if (node !== undefined && this.#options.isOutside?.(node))
      return { type: 'fail', error: 'connection-refused', message: `${node} has not joined the cluster yet` };
    if (node !== undefined && this.#options.isFollower?.(node))
      return { type: 'fail', error: 'not-leader', message: 'not sent, because no node claims to lead' };
    try {
      this.#client ??= Promise.resolve(this.#options.open(node));
      client = await this.#client;
      this.#connected = client;
    } catch (error) {
      this.#client = null;
      const message = `no connection: ${describeError(error)}`;
      this.#options.onError(message);
      // Definite: the client never saw the operation.
      return { type: 'fail', error: 'connection-refused', message };
    }
    try {
      return await client.invoke(op, signal);
    } catch (error) {
      if (signal.aborted) return { type: 'info', error: 'disconnected' };
      this.#drop();
      const { errors, onError } = this.#options;
      const declared = codesOf(error).find((code) => Object.hasOwn(errors, code));
      // The interpreter records `info` if the declared meaning is not definite.
      if (declared !== undefined) return { type: 'fail', error: errors[declared]! };
      const message = describeError(error);
      onError(`${op.f}: ${message}`);
      return { type: 'info', error: 'client-error', message };
    }
  }
}

/** The codes of an error and its causes; libraries such as `fetch` wrap the system error. */
function codesOf(thrown: unknown): string[] {
  const codes: string[] = [];
  for (let error = thrown; error instanceof Error && codes.length < CAUSES_MAX; error = error.cause)
    codes.push(String((error as NodeJS.ErrnoException).code ?? error.name));
  return codes;
}

/** The message, its cause, and the position in the client's source if the stack has one. */
export function describeError(error: unknown): string {
  const cause = error instanceof Error && error.cause !== undefined ? ` (${messageOf(error.cause)})` : '';
  const frame = framesOf(error).find(
    ({ file }) => !/\/node_modules\/|\/src\/(deployments|clients)\//.test(file),
  );
  const position = frame === undefined ? '' : `, at ${formatFrame(frame)}`;
  return `${messageOf(error) || codesOf(error).join(', ')}${cause}${position}`;
}
