/** One of the two sockets of `socketpair`. */
import type { Errno } from '../../../sim/kernel/errno.ts';
import { type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import { POLL } from '../abi/constants.ts';
import { Conduit } from './pipe.ts';
import { FAMILY, SHUT, SOCKET_BUFFER_BYTES, SOCKET_TYPE, Socket } from './socket.ts';

const UNNAMED: SocketAddress = { address: '', port: UNIX_PORT };

export class PairedSocket extends Socket {
  readonly local = UNNAMED;
  readonly remote = UNNAMED;
  readonly #input: Conduit;
  readonly #output: Conduit;

  static pair(type: number): readonly [PairedSocket, PairedSocket] {
    const conduit = () => new Conduit(SOCKET_BUFFER_BYTES, (type & SOCKET_TYPE.MASK) !== SOCKET_TYPE.STREAM);
    const [there, back] = [conduit(), conduit()];
    return [new PairedSocket(type, back, there), new PairedSocket(type, there, back)];
  }

  private constructor(type: number, input: Conduit, output: Conduit) {
    super(FAMILY.UNIX, type);
    this.#input = input;
    this.#output = output;
    input.arrivals.watch(() => this.notify());
    output.departures.watch(() => this.notify());
  }

  events(): number {
    const [input, output] = [this.#input, this.#output];
    const isCut = !output.hasReader || !output.hasWriter;
    const ended = input.hasWriter ? 0 : POLL.IN | POLL.RDHUP | (isCut ? POLL.HUP : 0);
    return ended | (input.length > 0 ? POLL.IN : 0) | (output.hasRoom || isCut ? POLL.OUT : 0);
  }

  override get readableBytes(): number {
    return this.#input.length;
  }

  override receive(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    return this.#input.read(bytesMax, isPeek);
  }

  override send(bytes: Uint8Array): number | Errno {
    return this.#output.write(bytes);
  }

  shutdown(how: number): undefined {
    if (how !== SHUT.WR) this.#input.close('hasWriter');
    if (how !== SHUT.RD) this.#output.close('hasWriter');
  }

  protected override onLastClose(): void {
    this.#input.close('hasReader');
    this.#output.close('hasWriter');
  }
}
