/** What the programs of a simulated run did, as the simulator saw it. Only `explain` has this recorded. */
import type { NodeId } from './node.ts';
import type { NodeHappening } from './node-event.ts';
import type { StackFrame } from './stack.ts';

/** Innermost frame first. */
export type CallStack = readonly StackFrame[];

/** One direction of a connection, or a single datagram. */
export interface Flow {
  readonly connection: number;
  /** This end has opened the connection. */
  readonly isOpener: boolean;
}

export interface FileCall {
  readonly kind: 'file';
  /** The system call, such as `write` or `fsync`. */
  readonly call: string;
  readonly error?: string;
  /** Relative to the node's data directory, if inside it. */
  readonly paths: readonly string[];
  /** Identifies a regular file across renames. */
  readonly file?: number;
  readonly offset?: number;
  readonly data?: Uint8Array;
  /** The size after a truncation. */
  readonly bytes?: number;
  /** The number of changes of the file so far, and how many of those are durable. */
  readonly changes?: number;
  readonly durableChanges?: number;
}

/** How a power failure has changed what a path holds. */
export interface FileLoss {
  readonly path: string;
  /** The file that had this name; undefined if there was none. */
  readonly file: number | undefined;
  /** The name is gone, or refers to another file. */
  readonly isNameLost: boolean;
  /** The outermost directory of the path whose own name was not durable, if there is one. */
  readonly revertedDirectory?: string;
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

export type ActionDetail =
  /** The next entry of the history. */
  | { readonly kind: 'history' }
  /** The node's IP address. */
  | { readonly kind: 'address'; readonly address: string }
  /** The node's server is a native program, so its actions have no stacks. */
  | { readonly kind: 'native' }
  /** The first start and the target's `setUp` are complete. `isSynced`: every file is now durable. */
  | { readonly kind: 'ready'; readonly isSynced?: boolean }
  | { readonly kind: 'lifecycle'; readonly what: NodeHappening }
  | { readonly kind: 'log'; readonly text: string }
  /** A message on `Env`. */
  | {
      readonly kind: 'message';
      readonly id: number;
      readonly peer: NodeId;
      /** The sender or the recipient, if it is a client. */
      readonly client: NodeId | undefined;
      readonly message: unknown;
      /** The network has dropped or held it, or its recipient is down. */
      readonly isBlocked: boolean;
    }
  /** The recipient handles the message with this id. */
  | { readonly kind: 'delivery'; readonly id: number }
  | FileCall
  /** A page that a program has changed through a mapping, at some time since the page was last examined. */
  | (Omit<FileCall, 'kind' | 'call'> & { readonly kind: 'mapped-write' })
  /** A fault has erased the node's disk. */
  | { readonly kind: 'wipe' }
  /** A crash point has ended the node before this call. */
  | { readonly kind: 'interrupted'; readonly call: string; readonly path: string }
  | { readonly kind: 'power-loss'; readonly losses: readonly FileLoss[] }
  | (Flow & { readonly kind: 'connect'; readonly peer: NodeId; readonly port: number })
  | (Flow & { readonly kind: 'send'; readonly data: Uint8Array })
  | (Flow & { readonly kind: 'datagram'; readonly peer: NodeId; readonly data: Uint8Array })
  /** The program has read this much of what the other end sent. */
  | (Flow & {
      readonly kind: 'receive';
      readonly bytes: number;
      /** The operations whose promises the data has resumed; undefined stands for background work. */
      readonly resumed?: readonly (number | undefined)[] | undefined;
    })
  | (Flow & { readonly kind: 'packet-lost' })
  /** Without an error, the end's own program has closed it, possibly because the peer had done so. */
  | (Flow & { readonly kind: 'close'; readonly error?: string; readonly followsPeer?: true });

export type ProgramAction = ActionDetail & {
  readonly node: NodeId;
  readonly timeNs: number;
  /** Empty if no program code made the call. */
  readonly stack: CallStack;
  /** The history index of the invocation that led to it. */
  readonly operation: number | undefined;
};
