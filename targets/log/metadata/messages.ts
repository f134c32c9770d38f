/** Messages of the metadata quorum. */
import { type Codec, wire } from '../../../src/index.ts';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../../raft/system.ts';
import { type Change, change } from './changes.ts';

const { record, uint, union } = wire;

export type MetadataMessage =
  | { readonly kind: 'raft'; readonly message: PeerMessage }
  /** A broker's heartbeat to the controller. */
  | { readonly kind: 'alive'; readonly incarnation: number; readonly disk: number }
  /** Proposes a change to the controller. It may be lost, so the sender retries until it sees the result. */
  | { readonly kind: 'ask'; readonly change: Change }
  /** A ReadIndex request. The reply carries the index of the latest metadata. */
  | { readonly kind: 'latest'; readonly id: number }
  | { readonly kind: 'latest-is'; readonly id: number; readonly index: number };

export const metadataMessage: Codec<MetadataMessage> = union<MetadataMessage>({
  raft: record({
    message: { encode: encodePeerMessage, decode: (from) => decodePeerMessage(from.u8(), from) },
  }),
  alive: record({ incarnation: uint, disk: uint }),
  ask: record({ change }),
  latest: record({ id: uint }),
  'latest-is': record({ id: uint, index: uint }),
});
