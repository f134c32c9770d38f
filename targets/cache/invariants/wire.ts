/** What monitors need to read the protocol. */
import { Reader } from '../../../src/index.ts';
import { BEHIND, F, isRead, type Reply, readReply } from '../requests.ts';

export interface SeenRequest {
  readonly f: number;
  readonly id: number;
  readonly key: string;
  readonly isBehind: boolean;
  readonly staleMs: number;
}

export function requestsIn(body: Uint8Array): SeenRequest[] {
  const from = new Reader(body);
  const requests: SeenRequest[] = [];
  while (from.remaining > 0) {
    const [kind, id, key] = [from.u8(), from.varint(), from.string()];
    const f = kind % BEHIND;
    requests.push({ f, id, key, isBehind: kind !== f, staleMs: isRead(f) ? from.varint() : 0 });
    if (f === F.put || f === F.compareAndSet) from.skipBytes();
    if (f === F.compareAndSet) from.skipBytes();
  }
  return requests;
}

export function repliesIn(body: Uint8Array): Reply[] {
  const from = new Reader(body);
  const replies: Reply[] = [];
  while (from.remaining > 0) replies.push(readReply(from));
  return replies;
}

/** Tells a sender's new messages from duplicates. */
export class Received {
  readonly #last = new Map<string, { readonly incarnation: number; readonly number: number }>();

  isNew(from: string, { incarnation, number }: { incarnation: number; number: number }): boolean {
    const last = this.#last.get(from);
    if (last?.incarnation === incarnation && last.number >= number) return false;
    this.#last.set(from, { incarnation, number });
    return true;
  }
}
