/** The body of a response, from its arrival until the program has read it. */

/** The connection that a body arrives on. */
export interface BodySource {
  readonly signal: AbortSignal | null;
  setReading(isReading: boolean): void;
  cancel(): void;
}

/** Reading stops when this much is unread. */
const HIGH_WATER_BYTES = 64 * 1024;

export class IncomingBody {
  readonly #source: BodySource;
  #chunks: Buffer[] = [];
  #unreadBytes = 0;
  #isComplete = false;
  #failure: { readonly reason: unknown } | null = null;
  #isReadWhole = false;
  #onChange: (() => void) | null = null;
  readonly #decode: ((encoded: Buffer) => Buffer) | null;

  /** A compressed body is decoded when all of it has arrived. */
  constructor(source: BodySource, decode: ((encoded: Buffer) => Buffer) | null) {
    this.#source = source;
    this.#decode = decode;
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    if (this.#decode !== null || this.#isReadWhole) return;
    this.#unreadBytes += chunk.length;
    if (this.#unreadBytes >= HIGH_WATER_BYTES) this.#source.setReading(false);
    this.#onChange?.();
  }

  complete(): void {
    try {
      if (this.#decode !== null && this.#chunks.length > 0)
        this.#chunks = [this.#decode(Buffer.concat(this.#chunks))];
      this.#isComplete = true;
      this.#onChange?.();
    } catch (cause) {
      this.fail(new TypeError('terminated', { cause }));
    }
  }

  fail(reason: unknown): void {
    this.#failure ??= { reason };
    this.#onChange?.();
  }

  discard(): void {
    this.#source.cancel();
  }

  /** Web streams cost more than all the rest of a request, so `text()` and `json()` avoid them. */
  readAll(): Promise<Buffer> {
    this.#isReadWhole = true;
    this.#demand();
    return new Promise((resolve, reject) => {
      this.#onChange = () => {
        if (this.#failure !== null) reject(this.#failure.reason);
        else if (this.#isComplete)
          resolve(this.#chunks.length === 1 ? this.#chunks[0]! : Buffer.concat(this.#chunks));
      };
      this.#onChange();
    });
  }

  stream(onUse: () => void): ReadableStream<Uint8Array> {
    const pull = (controller: ReadableStreamDefaultController<Uint8Array>) =>
      new Promise<void>((resolve) => {
        onUse();
        this.#demand();
        this.#onChange = () => {
          if (!this.#forward(controller)) return;
          this.#onChange = null;
          resolve();
        };
        this.#onChange();
      });
    const cancel = () => {
      onUse();
      this.#onChange = null;
      this.discard();
    };
    return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
  }

  /** An abort also fails a body that has arrived but was not read. */
  #demand(): void {
    const { signal } = this.#source;
    if (signal?.aborted) this.#failure ??= { reason: signal.reason };
    this.#source.setReading(true);
  }

  /** False if there is nothing to pass on yet. */
  #forward(controller: ReadableStreamDefaultController<Uint8Array>): boolean {
    if (this.#failure !== null) controller.error(this.#failure.reason);
    else if (this.#chunks.length > 0 && (this.#decode === null || this.#isComplete)) {
      this.#unreadBytes = 0;
      controller.enqueue(new Uint8Array(Buffer.concat(this.#chunks.splice(0))));
    } else if (this.#isComplete) controller.close();
    else return false;
    return true;
  }
}
