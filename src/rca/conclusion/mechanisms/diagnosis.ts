/**
 * The cause of a failure as data: the stage at which it began, and the recorded events that show this.
 * `wording/diagnosis.ts` makes sentences of it, and needs nothing else.
 */
import type { LogLine } from '../../../core/log-line.ts';

/** The stages of a write in the order in which it passes them, and the ways in which each can go wrong. */
export interface Defects {
  /** The request has read the state on which it bases its write. */
  checked: 'out-of-order';
  sent: 'missing';
  applied: 'missing' | 'repeated' | 'out-of-order';
  committed: 'missing' | 'out-of-order';
  acknowledged: 'missing' | 'out-of-order';
  durable: 'missing' | 'out-of-order';
  /** A restarted node has read the write back. */
  restored: 'missing' | 'repeated' | 'out-of-order';
  /** A worker has received the write. */
  handed: 'missing' | 'repeated' | 'out-of-order';
  /** The further writes that belong to it have been made. */
  finished: 'missing' | 'out-of-order';
  /** Nothing has erased or overwritten the write. */
  retained: 'missing' | 'out-of-order';
  /** A reader has asked a node that has the write. */
  observed: 'missing' | 'out-of-order';
  /** The reader has passed the reply on to its client. */
  returned: 'missing' | 'out-of-order';
  /** After a disturbance, a node does again what it did before. */
  resumed: 'missing' | 'repeated' | 'out-of-order';
  /** A node survives the failure of a call or a connection. */
  handled: 'missing';
  /** No stage is known to have gone wrong, and the events are only an account of the run. */
  unknown: 'unknown';
}

export type Stage = keyof Defects;

export interface OperationLabel {
  /** The history index of the invocation. */
  readonly index: number;
  /** Such as `add 3 on key 0`. */
  readonly name: string;
}

/** A request, a message or a file's content, with the position of the code that sent or wrote it. */
export interface Quote {
  readonly text: string;
  readonly site: string | undefined;
}

/** What became of a call. `reply-lost`: the peer executed it. `partial`: only a part of the reply arrived. */
export type Fate =
  | 'done'
  | 'committed'
  | 'void'
  | 'rejected'
  | 'undelivered'
  | 'unanswered'
  | 'reply-lost'
  | 'partial'
  | 'rolled-back'
  | 'uncommitted';

/** `closed`: the peer closed the connection. `abandoned`: the node that had opened it did. */
export type ConnectionEnding = 'refused' | 'reset' | 'timed-out' | 'closed' | 'abandoned';

export type CrashKind = 'power' | 'kill' | 'stop' | 'exit';

export interface FaultLabel {
  /** The position among the run's faults. */
  readonly index: number;
  readonly name: string;
}

/** Why a call or a connection failed, as far as the run shows that. */
export interface Obstacle {
  readonly peerCrash?: CrashKind | undefined;
  readonly ending?: ConnectionEnding | undefined;
  readonly fault?: FaultLabel | undefined;
}

export type EventDetail =
  | (Quote & {
      readonly kind: 'call';
      readonly peer: string;
      readonly resource: string;
      /** `message` is data that no decoder has understood. */
      readonly access: 'read' | 'write' | 'message';
      readonly fate: Fate;
      /** The fate is that at this moment. */
      readonly asOf: number;
      /** Whether the fate concerns the commit of the call's transaction. */
      readonly isOfCommit: boolean;
      /** The call was delivered or answered after `asOf`. */
      readonly isLate: boolean;
      readonly reply: string;
      readonly obstacle: Obstacle;
      /** Set if the connection matters: its number among the connections of the events, from 1. */
      readonly connection?: number;
      /** How often the node made such a call with this fate, if that matters. */
      readonly count?: number;
    })
  /** The node received the reply to an earlier call. */
  | (Quote & { readonly kind: 'reply'; readonly peer: string; readonly reply: string })
  | (Quote & {
      readonly kind: 'file';
      readonly call: string;
      /** A database's file is called by what it holds. */
      readonly files: readonly string[];
      /** A read found the file empty. */
      readonly isEmpty?: true;
      readonly error?: string | undefined;
    })
  | { readonly kind: 'response'; readonly outcome: 'ok' | 'fail' | 'info'; readonly result?: string }
  | { readonly kind: 'crash'; readonly how: CrashKind; readonly prevented?: Quote | undefined }
  /** A power failure undid a write that was not synced, or a name whose directory was not. */
  | {
      readonly kind: 'loss';
      readonly file: string;
      readonly what: 'write' | 'part' | 'write-and-name' | 'name' | 'rename' | 'deletion';
      readonly newDirectory?: string | undefined;
    }
  /** Redis removed a key although no client had asked for that. Without `ttlMs`, it may be an eviction. */
  | { readonly kind: 'expiry'; readonly key: string; readonly ttlMs?: number }
  | {
      readonly kind: 'disconnect';
      /** The connection never carried data. */
      readonly isAttempt: boolean;
      readonly peer: string;
      readonly obstacle: Obstacle;
      readonly count: number;
      readonly site: string | undefined;
    }
  | {
      readonly kind: 'reconnect';
      readonly peer: string;
      readonly isAnswered: boolean;
      /** The node's connections to the peer, before the disturbance and in the end. */
      readonly countBefore: number;
      readonly countAfter: number;
    }
  /** The node connected to the peer again, and closed `count` such connections before any read or write. */
  | { readonly kind: 'unused'; readonly peer: string; readonly count: number }
  /** The node received the event's operation while it was still handling this one. */
  | { readonly kind: 'overlap'; readonly other: OperationLabel }
  | Omission;

/** Something that the node did not do in a period. `claims.ts` tests this against the whole recording. */
export type Omission = {
  readonly kind: 'omission';
  /** The moment at which the period starts. Default: that of the event. */
  readonly since?: number | undefined;
  readonly until: number;
  /** Set if the node did it after the period, so that "never" would be false: the time of `until`. */
  readonly untilMs?: number;
} & (
  | { readonly what: 'store' | 'write' }
  /** The transaction was not ended. `count` is the number of the node's connections in that state. */
  | { readonly what: 'end'; readonly count: number }
  | { readonly what: 'read'; readonly file: string }
  | { readonly what: 'ask' | 'relay' | 'notice' | 'use' | 'reconnect'; readonly peer: string }
  /** The node made this call for an operation that went well, or before it stalled. */
  | (Quote & { readonly what: 'call'; readonly basis: 'others' | 'before'; readonly shape: string })
);

export type CauseEvent = EventDetail & {
  readonly node: string;
  /** The index of the recorded action. */
  readonly action: number;
  /** The moment that orders the events. A write has that of its effect. */
  readonly at: number;
  readonly atMs: number;
  readonly operation?: OperationLabel | undefined;
  /** The positions of the faults that the event shows. */
  readonly faults?: readonly number[];
};

export interface Diagnosis {
  readonly stage: Stage;
  readonly defect: Defects[Stage];
  /** A familiar name for what was found, if the stage alone would describe it badly. */
  readonly name?:
    | 'endless-wait'
    | 'lost-delivery'
    | 'lost-message'
    | 'stale-fill'
    | 'torn-record'
    | 'truncated-file'
    | 'split-transaction'
    | 'shared-transaction'
    | 'leaked-transaction'
    | undefined;
  /** The operation whose data was followed. A stall or an exit has none. */
  readonly operation: OperationLabel | undefined;
  /** The event at which things went wrong. It is one of `events`. */
  readonly main: CauseEvent;
  /** In time order. */
  readonly events: readonly CauseEvent[];
  /** The number of further writes that took part in a race, and are not among the events. */
  readonly uncitedWriteCount?: number;
  /**
   * Set if a write took effect more than twice before it was read. The events omit `uncitedCount` of these.
   */
  readonly executions?: { readonly count: number; readonly uncitedCount: number };
  /** The number of other operations with a repeated write. Only the suspects of the anomaly are examined. */
  readonly otherRepeatCount?: number;
  /** A line of a kind that a node of the failure began to log after the fault. */
  readonly logLine?: LogLine;
  /** The faults of a shrunk run that no event shows. */
  readonly otherFaults?: { readonly labels: readonly FaultLabel[]; readonly areNeeded: boolean };
}
