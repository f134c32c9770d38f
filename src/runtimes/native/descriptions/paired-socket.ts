/** One of the two sockets of `socketpair`. */
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno, type ErrnoCode } from '../../../sim/kernel/errno.ts';
import { POLL } from '../abi/constants.ts';
import type { Thread } from '../guest/thread.ts';
import { Conduit } from './pipe.ts';
import { FAMILY, SHUT, SOCKET_BUFFER_BYTES, SOCKET_TYPE, Socket, UNNAMED } from './socket.ts';
import type { OnPassed } from './stream.ts';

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
    return (
      ended |
      (input.isReset ? POLL.ERR : 0) |
      (input.hasData ? POLL.IN : 0) |
      (output.hasRoom || isCut ? POLL.OUT : 0)
    );
  }

  override get readableBytes(): number {
    return this.#input.length;
  }

  override receive(bytesMax: number, isPeek: boolean, _: Thread, onPassed?: OnPassed): Uint8Array | Errno {
    const error = this.#input.hasData ? null : this.takeError();
    this.latestMessageBytes = this.#input.nextMessageBytes;
    return error === null ? this.#input.read(bytesMax, isPeek, onPassed) : new Errno(error);
  }

  override takeError(): ErrnoCode | null {
    const { isReset } = this.#input;
    this.#input.isReset = false;
    return isReset ? 'ECONNRESET' : null;
  }

  override send(bytes: Uint8Array, descriptions?: readonly Description[]): number | Errno {
    if (this.type === SOCKET_TYPE.DGRAM && !this.#output.hasReader) return new Errno('ECONNREFUSED');
    return this.#output.write(bytes, descriptions);
  }

  shutdown(how: number): undefined {
    if (how !== SHUT.WR) this.#input.close('hasWriter');
    if (how !== SHUT.RD) this.#output.close('hasWriter');
  }

  protected override onLastClose(): void {
    this.#input.close('hasReader');
    if (this.type === SOCKET_TYPE.DGRAM) return;
    this.#output.isReset = this.#input.hasData;
    this.#output.close('hasWriter');
  }
}
