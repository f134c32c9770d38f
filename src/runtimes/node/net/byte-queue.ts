/** A FIFO of bytes: the send or receive buffer of a connection. */
export class ByteQueue {
  #chunks: Buffer[] = [];
  #head = 0;
  length = 0;

  push(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.length += chunk.length;
  }

  /** The first `count` bytes, which may share memory with the queue. */
  peek(count: number): Buffer {
    const first = this.#chunks[this.#head]!;
    if (first.length === count) return first;
    return first.length > count ? first.subarray(0, count) : this.#copy(count);
  }

  /**
   * Removes the first `count` bytes and returns them in their own memory, as a socket read does.
   */
  take(count: number): Buffer {
    const bytes = this.#copy(count);
    this.drop(count);
    return bytes;
  }

  drop(count: number): void {
    this.length -= count;
    for (let left = count; left > 0; ) {
      const first = this.#chunks[this.#head]!;
      if (first.length > left) this.#chunks[this.#head] = first.subarray(left);
      else this.#head++;
      left -= first.length;
    }
    if (this.#head * 2 >= this.#chunks.length) {
      this.#chunks = this.#chunks.slice(this.#head);
      this.#head = 0;
    }
  }

  /** Keeps only the first `count` bytes. */
  truncate(count: number): void {
    if (this.length <= count) return;
    const kept = this.#copy(count);
    this.clear();
    this.push(kept);
  }

  clear(): void {
    this.drop(this.length);
  }

  #copy(count: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(count);
    for (let at = 0, i = this.#head; at < count; i++) at += this.#chunks[i]!.copy(bytes, at);
    return bytes;
  }
}
