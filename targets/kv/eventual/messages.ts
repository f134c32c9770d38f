/**
 * What the nodes of the eventual store say among themselves. All of it may be lost, and nothing that is lost
 * does harm: streams are sent again, comparisons begin anew, and states merge however often they come.
 */
import { type Codec, wire } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { keyState, type Reply, type Request, reply, request, vector } from '../requests.ts';
import type { KeyState } from './key-state.ts';
import { type RingState, ringState } from './ring.ts';
import type { Sum } from './tree.ts';

const { bytes, flag, list, record, text, uint, union, word } = wire;

/**
 * Writes that the sender has taken, for partitions of the receiver: all of those from one number to
 * another.
 */
export interface Batch {
  readonly kind: 'batch';
  /** Where the stream begins that the batch belongs to. */
  readonly start: number;
  /** The batch has all writes behind `from` up to `to`. */
  readonly from: number;
  readonly to: number;
  /** Records, one after another. */
  readonly records: Uint8Array;
}

/** The receiver has the stream that begins at `start` on its disk up to `to`. */
export interface Taken {
  readonly kind: 'taken';
  readonly start: number;
  readonly to: number;
}

/** Sent all the time: that the node lives, and where its stream is. */
export interface Beat {
  readonly kind: 'beat';
  readonly start: number;
  /** Who has the stream up to here lacks nothing of it. */
  readonly to: number;
  /** The last write of the sender, whomever it concerned. */
  readonly latest: number;
  /** When it was sent, by the sender's clock, and what the last beat of the receiver said of that. */
  readonly stamp: number;
  readonly echo: number;
  /** The receiver has all there was before the stream began. */
  readonly isWhole: boolean;
  /** By node: the last of its funerals that the sender has seen nothing against. */
  readonly funerals: readonly number[];
}

/** Asks for a beat at once. */
export interface Call {
  readonly kind: 'call';
}

/** Asks what the other one has of a key. */
export interface Ask {
  readonly kind: 'ask';
  readonly id: number;
  readonly key: string;
  /** What the asking node has seen of it. */
  readonly seen: VersionVector;
}

/** What is there; without siblings where the asking node has seen it all. */
export interface Told {
  readonly kind: 'told';
  readonly id: number;
  readonly state: KeyState;
}

/** What a read has found and the receiver lacks: to be merged, and confirmed when it is on the disk. */
export interface Mend {
  readonly kind: 'mend';
  readonly id: number;
  readonly records: Uint8Array;
}

export interface Mended {
  readonly kind: 'mended';
  readonly id: number;
}

/** A client's request, handed on to an owner of its key, and the reply on its way back. */
export interface Forward {
  readonly kind: 'forward';
  readonly client: string;
  readonly request: Request;
}

export interface Back {
  readonly kind: 'back';
  readonly client: string;
  readonly reply: Reply;
}

/** The sum of all digests at a place. */
export interface SumAt extends Sum {
  readonly at: number;
}

/** Begins a comparison: the roots of the trees of all partitions that the receiver keeps. */
export interface Roots {
  readonly kind: 'roots';
  readonly round: number;
  /** By partition. */
  readonly sums: readonly SumAt[];
}

/** Answers `roots`: partitions whose trees are not the same here, with the leaves that are not empty. */
export interface Leaves {
  readonly kind: 'leaves';
  readonly round: number;
  readonly partitions: readonly number[];
  /** By leaf. */
  readonly sums: readonly SumAt[];
}

/** Answers `leaves`: all keys that the sender has under leaves that are not the same. */
export interface Keys {
  readonly kind: 'keys';
  readonly round: number;
  readonly leaves: readonly number[];
  readonly digests: readonly Sum[];
}

/** Answers `keys`: which of them are not the same here, by their place in the list. */
export interface Wanted {
  readonly kind: 'wanted';
  readonly round: number;
  readonly keys: readonly number[];
}

/** Answers `wanted`: the states of these keys, to be merged, and confirmed when they are on the disk. */
export interface Copies {
  readonly kind: 'copies';
  readonly round: number;
  readonly packet: number;
  readonly records: Uint8Array;
}

export interface Copied {
  readonly kind: 'copied';
  readonly round: number;
  readonly packet: number;
}

/** Deleted keys, which the sender would like to forget. */
export interface Funeral {
  readonly kind: 'funeral';
  readonly number: number;
  readonly records: Uint8Array;
}

/** The receiver may forget them, as far as the sender is concerned; or not yet. */
export interface Farewell {
  readonly kind: 'farewell';
  readonly number: number;
  readonly isAgreed: boolean;
}

/** For a node that has not heard of the latest change of members. */
export interface News {
  readonly kind: 'news';
  readonly ring: RingState;
}

export type PeerItem =
  | Batch
  | Taken
  | Beat
  | Call
  | Ask
  | Told
  | Mend
  | Mended
  | Roots
  | Leaves
  | Keys
  | Wanted
  | Copies
  | Copied
  | Funeral
  | Farewell
  | News
  | Forward
  | Back;

const sums: Codec<readonly SumAt[]> = list(record({ at: uint, low: word, high: word }));

export const peerItem: Codec<PeerItem> = union<PeerItem>({
  batch: record({ start: uint, from: uint, to: uint, records: bytes }),
  taken: record({ start: uint, to: uint }),
  beat: record({
    start: uint,
    to: uint,
    latest: uint,
    stamp: uint,
    echo: uint,
    isWhole: flag,
    funerals: list(uint),
  }),
  call: record({}),
  ask: record({ id: uint, key: text, seen: vector }),
  told: record({ id: uint, state: keyState }),
  mend: record({ id: uint, records: bytes }),
  mended: record({ id: uint }),
  roots: record({ round: uint, sums }),
  leaves: record({ round: uint, partitions: list(uint), sums }),
  keys: record({ round: uint, leaves: list(uint), digests: list(record({ low: word, high: word })) }),
  wanted: record({ round: uint, keys: list(uint) }),
  copies: record({ round: uint, packet: uint, records: bytes }),
  copied: record({ round: uint, packet: uint }),
  funeral: record({ number: uint, records: bytes }),
  farewell: record({ number: uint, isAgreed: flag }),
  news: record({ ring: ringState }),
  forward: record({ client: text, request }),
  back: record({ client: text, reply }),
});
