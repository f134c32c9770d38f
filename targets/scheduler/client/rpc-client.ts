/** RPC client for tenants. Sends one request at a time and retries it until there is a response. */
import { type Codec, type Env, type NodeId, Reader, scopedEnv, Writer } from '../../../src/index.ts';
import { Caller, type RaftMessage } from '../../raft/system.ts';
import type { Message } from '../messages.ts';
import { type Command, command, rejections } from '../rules/commands.ts';
import { type Query, type QueryResult, queryCodec, result } from '../rules/queries.ts';

/** One rejection reason per item of the request, empty if it was accepted. Null if the outcome is unknown. */
export type Rejections = readonly string[] | null;

export class RpcClient {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    const wrap = (message: RaftMessage): Message => ({ kind: 'raft', message });
    this.#caller = new Caller(scopedEnv(env, { files: '', wrap }), node);
  }

  command(request: Command, done: (rejections: Rejections) => void): void {
    this.#caller.command(encoded(command, request), (body) =>
      done(body === null ? null : rejections.decode(new Reader(body))),
    );
  }

  /** Queries the current state. */
  query(request: Query, done: (result: QueryResult | null) => void): void {
    this.#caller.query(encoded(queryCodec, request), (body) => done(decodedResult(body)));
  }

  /** Long poll: waits up to a second for a result. */
  watch(request: Query, done: (result: QueryResult | null) => void): void {
    this.#caller.admin('watch', encoded(queryCodec, request), (body) => done(decodedResult(body)));
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'raft' && message.message.kind === 'reply')
      this.#caller.onReply(from, message.message);
  }

  close(): void {
    this.#caller.cancel();
  }
}

export function encoded<T>(codec: Codec<T>, value: T): Uint8Array {
  const writer = new Writer(64);
  codec.encode(value, writer);
  return writer.bytesCopy();
}

function decodedResult(body: Uint8Array | null): QueryResult | null {
  return body === null ? null : result.decode(new Reader(body));
}
