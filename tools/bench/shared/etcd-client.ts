/**
 * Writes to etcd with hand-written gRPC over Node's HTTP/2. That serves twice as many writes per CPU second
 * as `@grpc/grpc-js` or `etcd3`, so the client does not handicap etcd.
 */
import { type ClientHttp2Session, connect } from 'node:http2';

/** A gRPC message starts with a compression flag and its length. */
const HEADER_BYTES = 5;

export class EtcdClient {
  readonly #url: string;
  #session: ClientHttp2Session | null = null;

  constructor(url: string) {
    this.#url = url;
  }

  put(key: string, value: string): Promise<unknown> {
    return this.#call('etcdserverpb.KV/Put', Buffer.concat([field(1, key), field(2, value)]));
  }

  /** Whether this member is the leader; false while there is none. */
  async isLeader(): Promise<boolean> {
    const status = numbersOf(await this.#call('etcdserverpb.Maintenance/Status', Buffer.alloc(0)));
    const header = status.get(1);
    const leader = status.get(4);
    return leader !== undefined && header instanceof Buffer && numbersOf(header).get(2) === leader;
  }

  close(): void {
    this.#session?.destroy();
  }

  /** Reconnects if the last attempt failed. */
  #connected(): ClientHttp2Session {
    if (this.#session === null || this.#session.destroyed) {
      this.#session = connect(this.#url);
      // Each call reports the error.
      this.#session.on('error', () => {});
    }
    return this.#session;
  }

  #call(method: string, message: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const stream = this.#connected().request({
        ':method': 'POST',
        ':path': `/${method}`,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      const chunks: Buffer[] = [];
      let status: unknown;
      stream.on('response', (headers) => {
        status = headers['grpc-status'];
      });
      stream.on('trailers', (trailers) => {
        status = trailers['grpc-status'];
      });
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('error', reject);
      stream.on('end', () => {
        if (status === '0') resolve(Buffer.concat(chunks).subarray(HEADER_BYTES));
        else reject(new Error(`etcd answered ${method} with gRPC status ${status}`));
      });
      const header = Buffer.alloc(HEADER_BYTES);
      header.writeUInt32BE(message.length, 1);
      stream.end(Buffer.concat([header, message]));
    });
  }
}

/** A protobuf string of less than 128 bytes. */
function field(number: number, text: string): Buffer {
  return Buffer.from(`${String.fromCharCode((number << 3) | 2, text.length)}${text}`, 'latin1');
}

/** The numbers and strings of a protobuf message, by field. */
function numbersOf(message: Buffer): Map<number, bigint | Buffer> {
  const fields = new Map<number, bigint | Buffer>();
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = message[at++]!;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < message.length) {
    const tag = Number(varint());
    if ((tag & 7) === 0) fields.set(tag >> 3, varint());
    else {
      const size = Number(varint());
      fields.set(tag >> 3, message.subarray(at, at + size));
      at += size;
    }
  }
  return fields;
}
