/**
 * All messages of the target. The items that one event-loop turn produces for a destination are batched into
 * one message.
 */
import { type Codec, wire } from '../../src/index.ts';
import raft, {
  decodePeerMessage,
  encodePeerMessage,
  type PeerMessage,
  type RaftMessage,
} from '../raft/system.ts';
import { type PeerItem, peerItem } from './eventual/messages.ts';
import { type RingStep, ringStep } from './eventual/ring-machine.ts';
import { type Reply, type Request, reply, request } from './requests.ts';

const { list, oneOf, record, uint, union } = wire;

/** Whether a node has fully joined, has fully left, or is in transition. */
export type MemberStatus = 'in' | 'out' | 'changing';

export type Message =
  | { readonly kind: 'requests'; readonly items: readonly Request[] }
  | { readonly kind: 'replies'; readonly items: readonly Reply[] }
  /** `epoch` is the sender's ring epoch. */
  | { readonly kind: 'eventual'; readonly epoch: number; readonly items: readonly PeerItem[] }
  /** A message of the Raft group that replicates the ring. */
  | { readonly kind: 'ring'; readonly message: PeerMessage }
  /** A membership step, for the leader of that group. */
  | { readonly kind: 'step'; readonly step: RingStep }
  /** An admin request to that leader. A `bootstrap` step only queries the node's status. */
  | { readonly kind: 'operator'; readonly id: number; readonly step: RingStep }
  | {
      readonly kind: 'standing';
      readonly id: number;
      readonly epoch: number;
      readonly standing: MemberStatus;
    }
  /** A leaving node has been removed from this shard. `epoch` is the ring epoch. */
  | { readonly kind: 'free'; readonly shard: number; readonly epoch: number }
  | { readonly kind: 'strong'; readonly shard: number; readonly message: RaftMessage };

export const protocol: Codec<Message> = union<Message>({
  requests: record({ items: list(request) }),
  replies: record({ items: list(reply) }),
  eventual: record({ epoch: uint, items: list(peerItem) }),
  ring: record({
    message: { encode: encodePeerMessage, decode: (from) => decodePeerMessage(from.u8(), from) },
  }),
  step: record({ step: ringStep }),
  operator: record({ id: uint, step: ringStep }),
  standing: record({ id: uint, epoch: uint, standing: oneOf<MemberStatus>(['in', 'out', 'changing']) }),
  free: record({ shard: uint, epoch: uint }),
  strong: record({ shard: uint, message: raft.protocol as Codec<RaftMessage> }),
});
