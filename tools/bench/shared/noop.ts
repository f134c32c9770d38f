/** A target that does nothing, so the cost of an operation is that of the harness. */
import type {
  ClientProgram,
  Completion,
  Env,
  Invocation,
  NodeId,
  NodeProgram,
  Target,
} from '../../../src/index.ts';
import { valueCodec } from '../../../src/index.ts';

type Message = number;

class NoopNode implements NodeProgram<Message> {
  readonly #env: Env<Message>;

  constructor(env: Env<Message>) {
    this.#env = env;
  }

  onStart(): void {}

  onMessage(from: NodeId, message: Message): void {
    this.#env.send(from, message);
  }
}

const OK: Completion = { type: 'ok', value: null };

/** Makes one round trip to its node per operation, or none. */
class NoopClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #node: NodeId | null;
  #done: ((completion: Completion) => void) | null = null;

  constructor(env: Env<Message>, node: NodeId | null) {
    this.#env = env;
    this.#node = node;
  }

  invoke(_op: Invocation, done: (completion: Completion) => void): void {
    if (this.#node === null) {
      queueMicrotask(() => done(OK));
      return;
    }
    this.#done = done;
    this.#env.send(this.#node, 0);
  }

  onMessage(): void {
    this.#done?.(OK);
  }

  close(): void {}
}

const noop: Target<Message> = {
  name: 'noop',
  summary: 'answers at once, and does nothing',
  protocol: valueCodec(),
  nodeCount: 3,
  program: (env) => new NoopNode(env),
  clients: {
    nothing: (env) => new NoopClient(env, null),
    'round-trip': (env, node) => new NoopClient(env, node),
  },
};

export default noop;
