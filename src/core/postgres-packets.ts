/** Divides PostgreSQL's frontend/backend protocol, version 3, into its packets. */

const MAJOR_VERSION = 3;
/** SSLRequest and GSSENCRequest, each of which gets one byte as its response. */
const ENCRYPTION_REQUESTS: readonly number[] = [80877103, 80877104];
const ENCRYPTION_REQUEST_BYTES = 8;
const HEADER_BYTES = 5;

export interface PostgresPacket {
  readonly type: string;
  readonly body: Uint8Array;
  /** Offsets in the stream. */
  readonly start: number;
  readonly end: number;
}

function integerAt(bytes: Uint8Array, offset: number): number {
  return bytes.subarray(offset, offset + 4).reduce((sum, byte) => (sum << 8) | byte, 0);
}

/** Yields the packets from `offset` up to the first that is incomplete. */
export function* postgresPackets(bytes: Uint8Array, offset = 0): Generator<PostgresPacket> {
  for (let start = offset; ; ) {
    const end = start + 1 + integerAt(bytes, start + 1);
    if (end < start + HEADER_BYTES || end > bytes.length) return;
    const type = String.fromCharCode(bytes[start]!);
    yield { type, body: bytes.subarray(start + HEADER_BYTES, end), start, end };
    start = end;
  }
}

/**
 * Finds the startup packet, which has no type, in the first bytes that a client has sent. `refusals` counts
 * the requests for encryption before it. Returns undefined for another protocol, or an encrypted connection.
 */
export function postgresStartup(
  sent: Uint8Array,
): (Omit<PostgresPacket, 'type'> & { readonly refusals: number }) | undefined {
  let [start, refusals] = [0, 0];
  for (; ENCRYPTION_REQUESTS.includes(integerAt(sent, start + 4)); start += ENCRYPTION_REQUEST_BYTES)
    refusals++;
  const end = start + integerAt(sent, start);
  if (integerAt(sent, start + 4) >> 16 !== MAJOR_VERSION || end <= start + 8 || end > sent.length)
    return undefined;
  return sent[end - 1] === 0 ? { body: sent.subarray(start + 8, end), start, end, refusals } : undefined;
}
