/** What clients ask of any node, and what they are told. */
import { type Codec, wire } from '../../src/index.ts';
import { readVector, type VersionVector, writeVector } from '../shared/version-vector.ts';
import { type KeyState, readState, writeState } from './eventual/key-state.ts';
import { PackedState } from './eventual/packed-state.ts';

const { bytes, oneOf, orNull, record, text, uint } = wire;

export interface Request {
  /** Chosen by the client, for the reply. */
  readonly id: number;
  readonly f: 'get' | 'put' | 'remove';
  readonly key: string;
  /** Replicas that must have answered a read (R), or have a write on their disks (W); 0: most of them. */
  readonly copies: number;
  /** Of a write: what the client had read of the key, and replaces. */
  readonly context: VersionVector;
  readonly value: Uint8Array;
  /**
   * Token of the client's session: all that the answer must take into account (`eventual/sessions.ts`). A
   * session begins with an empty one; null: no session, and no guarantees.
   */
  readonly session: VersionVector | null;
  /** Of a read of one replica: how far behind it may be, in milliseconds; null: as far as it is. */
  readonly staleMs: number | null;
}

export interface Reply {
  readonly id: number;
  /**
   * `unavailable`: refused, without any effect. `unknown`: a write that fewer replicas than wanted have
   * confirmed by now; it is on one disk at least, and gets to the others sooner or later.
   */
  readonly status: 'ok' | 'unavailable' | 'unknown';
  /** Of a read: what is there. Of a write: no siblings, and its own dot as what is seen. */
  readonly state: KeyState;
  /** The token with which the session goes on. */
  readonly session: VersionVector | null;
}

export const vector: Codec<VersionVector> = { encode: writeVector, decode: readVector };
export const keyState: Codec<KeyState> = {
  encode: (state, to) => (state instanceof PackedState ? state.write(to) : writeState(state, to)),
  decode: readState,
};

export const request: Codec<Request> = record({
  id: uint,
  f: oneOf(['get', 'put', 'remove'] as const),
  key: { encode: text.encode, decode: (from) => from.newString() },
  copies: uint,
  context: vector,
  value: bytes,
  session: orNull(vector),
  staleMs: orNull(uint),
});

export const reply: Codec<Reply> = record({
  id: uint,
  status: oneOf(['ok', 'unavailable', 'unknown'] as const),
  state: keyState,
  session: orNull(vector),
});
