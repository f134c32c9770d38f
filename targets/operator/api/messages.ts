/** Messages between API servers, and between them and their clients. */
import { type Codec, wire } from '../../../src/index.ts';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../../raft/system.ts';
import { type ApiResponse, type Call, call, result } from './requests.ts';

const { record, uint, union } = wire;

export type ApiMessage =
  | { readonly kind: 'raft'; readonly message: PeerMessage }
  | { readonly kind: 'call'; readonly id: number; readonly call: Call }
  | { readonly kind: 'result'; readonly id: number; readonly result: ApiResponse };

export const apiMessage: Codec<ApiMessage> = union<ApiMessage>({
  raft: record({
    message: { encode: encodePeerMessage, decode: (from) => decodePeerMessage(from.u8(), from) },
  }),
  call: record({ id: uint, call }),
  result: record({ id: uint, result }),
});
