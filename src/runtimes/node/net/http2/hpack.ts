/** The header compression of HTTP/2 (RFC 7541). The encoder sends only literals, which every peer accepts. */

export type Header = readonly [name: string, value: string];

const TABLE_BYTES_MAX = 4096;
const ENTRY_OVERHEAD_BYTES = 32;

/** Appendix A of the RFC. */
const STATIC_TABLE: readonly Header[] = `
  :authority :method=GET :method=POST :path=/ :path=/index.html :scheme=http :scheme=https :status=200
  :status=204 :status=206 :status=304 :status=400 :status=404 :status=500 accept-charset
  accept-encoding=gzip,+deflate accept-language accept-ranges accept access-control-allow-origin age allow
  authorization cache-control content-disposition content-encoding content-language content-length
  content-location content-range content-type cookie date etag expect expires from host if-match
  if-modified-since if-none-match if-range if-unmodified-since last-modified link location max-forwards
  proxy-authenticate proxy-authorization range referer refresh retry-after server set-cookie
  strict-transport-security transfer-encoding user-agent vary via www-authenticate`
  .trim()
  .split(/\s+/)
  .flatMap((entry) => [...new URLSearchParams(entry)]);

/** The length of each byte's Huffman code in appendix B, as a digit of base 36. */
const CODE_LENGTHS = [
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca',
  'd67777777777777777777777878djde6f56565666577666567655677777fbeds',
  'kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn',
  'qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq',
].join('');

/** The code is canonical, so its lengths determine it. Each key is a code behind a leading 1 bit. */
const BYTE_BY_CODE: ReadonlyMap<number, number> = (() => {
  const bytes = new Map<number, number>();
  for (let length = 1, code = 2; length <= 30; length++, code *= 2)
    for (let byte = 0; byte < 256; byte++)
      if (CODE_LENGTHS[byte] === length.toString(36)) bytes.set(code++, byte);
  return bytes;
})();

export function encodeHeaders(headers: readonly Header[]): Buffer {
  const literal = (text: string): Buffer[] => [encodedLength(text.length), Buffer.from(text, 'latin1')];
  return Buffer.concat(
    headers.flatMap(([name, value]) => [Buffer.of(0), ...literal(name), ...literal(value)]),
  );
}

function encodedLength(length: number): Buffer {
  if (length < 127) return Buffer.of(length);
  const bytes = [127];
  let rest = length - 127;
  for (; rest >= 128; rest >>= 7) bytes.push((rest & 127) | 128);
  return Buffer.of(...bytes, rest);
}

/** Decodes the header blocks of one connection, in order. It throws if a block is malformed. */
export class HeaderDecoder {
  /** The newest entry comes first. */
  readonly #table: Header[] = [];
  #capacityBytes = TABLE_BYTES_MAX;
  #block: Buffer = Buffer.alloc(0);
  #offset = 0;

  decode(block: Buffer): Header[] {
    [this.#block, this.#offset] = [block, 0];
    const headers: Header[] = [];
    while (this.#offset < block.length) {
      const first = block[this.#offset]!;
      if (first & 0x80) headers.push(this.#entry(this.#integer(7)));
      else if (first & 0x40) {
        headers.push(this.#literal(6));
        this.#table.unshift(headers.at(-1)!);
      } else if (first & 0x20) this.#capacityBytes = Math.min(this.#integer(5), TABLE_BYTES_MAX);
      else headers.push(this.#literal(4));
      this.#evict();
    }
    return headers;
  }

  #evict(): void {
    let bytes = 0;
    const end = this.#table.findIndex(([name, value]) => {
      bytes += name.length + value.length + ENTRY_OVERHEAD_BYTES;
      return bytes > this.#capacityBytes;
    });
    if (end >= 0) this.#table.length = end;
  }

  #entry(index: number): Header {
    const entry = STATIC_TABLE[index - 1] ?? this.#table[index - 1 - STATIC_TABLE.length];
    if (entry === undefined) throw new Error(`the header table has no entry ${index}`);
    return entry;
  }

  #literal(prefixBits: number): Header {
    const index = this.#integer(prefixBits);
    return [index === 0 ? this.#text() : this.#entry(index)[0], this.#text()];
  }

  #integer(prefixBits: number): number {
    const prefixMax = 2 ** prefixBits - 1;
    let value = this.#block.readUInt8(this.#offset++) & prefixMax;
    for (let hasMore = value === prefixMax, weight = 1; hasMore; weight *= 128) {
      const byte = this.#block.readUInt8(this.#offset++);
      value += (byte & 127) * weight;
      hasMore = byte >= 128;
    }
    return value;
  }

  #text(): string {
    const isCompressed = this.#block.readUInt8(this.#offset) >= 128;
    const length = this.#integer(7);
    const bytes = this.#block.subarray(this.#offset, this.#offset + length);
    if (bytes.length !== length) throw new Error('a header is longer than its block');
    this.#offset += length;
    return isCompressed ? huffmanDecoded(bytes) : bytes.toString('latin1');
  }
}

function huffmanDecoded(bytes: Buffer): string {
  let [text, code] = ['', 1];
  for (const byte of bytes)
    for (let bit = 7; bit >= 0; bit--) {
      code = code * 2 + ((byte >> bit) & 1);
      const decoded = BYTE_BY_CODE.get(code);
      if (decoded !== undefined) [text, code] = [text + String.fromCharCode(decoded), 1];
    }
  return text;
}
