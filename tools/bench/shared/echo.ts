/** A target that echoes each message, at once or after an fsync. Its cost is that of the real `Env`. */
import type { Codec, Env, NodeId, NodeProgram, Target } from '../../../src/index.ts';

export interface EchoMessage {
  readonly number: number;
  readonly isDurable: boolean;
  readonly bytes: Uint8Array;
}

const NO_BYTES = new Uint8Array(0);
const FILE = 'log';

class EchoNode implements NodeProgram<EchoMessage> {
  readonly #env: Env<EchoMessage>;

  constructor(env: Env<EchoMessage>) {
    this.#env = env;
  }

  onStart(): void {}

  onMessage(from: NodeId, { number, isDurable, bytes }: EchoMessage): void {
    const answer = () => this.#env.send(from, { number, isDurable, bytes: NO_BYTES });
    if (!isDurable) {
      answer();
      return;
    }
    this.#env.disk.append(FILE, bytes);
    this.#env.disk.sync(FILE, answer);
  }
}

const protocol: Codec<EchoMessage> = {
  encode: ({ number, isDurable, bytes }, to) => void to.varint(number).bool(isDurable).bytes(bytes),
  decode: (from) => ({ number: from.varint(), isDurable: from.bool(), bytes: from.bytes() }),
};

const echo: Target<EchoMessage> = {
  name: 'echo',
  summary: 'answers at once, or when it is durable',
  protocol,
  nodeCount: 1,
  program: (env) => new EchoNode(env),
  clients: {},
};

export default echo;
