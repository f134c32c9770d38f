/** The messages of a recorded run, each with its sender and its recipient, whatever their protocol is. */
import type { ProgramAction } from '../../core/program-action.ts';

export const NEVER = Infinity;

/** One message on `Env`, one datagram, or the data of one write to a socket. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  /** The connection, or on `Env` the two machines. A request and its response have the same channel. */
  readonly channel: string;
  /** The machine that opened the connection, or on `Env` the one that sent the channel's first message. */
  readonly opener: string;
  readonly sent: number;
  /** When the recipient's program read the first and the last byte, or `NEVER`. */
  firstRead: number;
  received: number;
}

/** The data that one end of a connection has sent, and that the other has not read. */
interface Unread {
  readonly transfers: { readonly transfer: Transfer; bytes: number }[];
  readonly to: string;
}

/** In the order in which they were sent. */
export function transfersOf(actions: readonly ProgramAction[]): Transfer[] {
  const transfers: Transfer[] = [];
  const envelopes = new Map<number, Transfer>();
  const directions = new Map<string, Unread>();
  const openers = new Map<string, string>();
  const add = (from: string, to: string, channel: string, sent: number): Transfer => {
    const opener = openers.getOrInsert(channel, from);
    transfers.push({ from, to, channel, opener, sent, firstRead: NEVER, received: NEVER });
    return transfers.at(-1)!;
  };
  for (const [at, action] of actions.entries()) {
    const { kind, node } = action;
    if (kind === 'message')
      envelopes.set(action.id, add(node, action.peer, JSON.stringify([node, action.peer].sort()), at));
    else if (kind === 'delivery') {
      const transfer = envelopes.get(action.id);
      // The network may deliver a message twice.
      if (transfer?.received === NEVER) Object.assign(transfer, { firstRead: at, received: at });
    } else if (kind === 'connect' || kind === 'datagram') {
      // The opener need not send first, because some servers begin with a greeting.
      openers.getOrInsert(String(action.connection), node);
      directions.set(`${action.connection} true`, { transfers: [], to: action.peer });
      directions.set(`${action.connection} false`, { transfers: [], to: node });
    }
    if (kind === 'send' || kind === 'datagram') {
      const unread = directions.get(`${action.connection} ${action.isOpener}`);
      const bytes = action.data.length;
      if (unread !== undefined && bytes > 0)
        unread.transfers.push({ transfer: add(node, unread.to, String(action.connection), at), bytes });
    } else if (kind === 'receive')
      read(directions.get(`${action.connection} ${!action.isOpener}`), action.bytes, at);
  }
  return transfers;
}

function read(unread: Unread | undefined, bytes: number, at: number): void {
  for (let left = bytes; left > 0 && unread?.transfers[0] !== undefined;) {
    const first = unread.transfers[0];
    const count = Math.min(left, first.bytes);
    left -= count;
    first.bytes -= count;
    first.transfer.firstRead = Math.min(first.transfer.firstRead, at);
    if (first.bytes === 0) unread.transfers.shift()!.transfer.received = at;
  }
}
