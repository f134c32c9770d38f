/** Where the copies of one written value were during a run, as `explain` stores and draws it. */

/** A period of the run. A null end means that it lasted until the end of the picture. */
export interface CopyPeriod {
  readonly fromMs: number;
  readonly untilMs: number | null;
}

/**
 * How a node held the value. `memory` begins when a process receives the value or reads it from a file, and
 * ends with that process. `written` means that a file has it, but a power failure may take it. `durable`
 * means that the file has been synced. Periods of different states overlap.
 */
export interface HeldCopy extends CopyPeriod {
  readonly state: 'memory' | 'written' | 'durable';
  /** Relative to the node's data directory, if inside it. */
  readonly file?: string;
  /** The program wrote through a mapping, at an unknown time up to `fromMs`. */
  readonly isMapped?: true;
}

export interface LeaderClaim extends CopyPeriod {
  /** If the role was polled: the claim began between this time and `fromMs`. */
  readonly earliestMs?: number;
  /** If the role was polled: the claim is certain only until this time, and ended before `untilMs`. */
  readonly lastSeenMs?: number;
}

export interface CopyLane {
  readonly node: string;
  readonly held: readonly HeldCopy[];
  /** When the node claimed to lead. */
  readonly leader: readonly LeaderClaim[];
  readonly down: readonly CopyPeriod[];
}

/** A message between two nodes that carried the value. */
export interface CopyTransfer {
  readonly from: string;
  readonly to: string;
  readonly sentMs: number;
  /** Null if the recipient never read the message. */
  readonly receivedMs: number | null;
}

/**
 * `acknowledged` and `rejected` are the response to the write. `returned` is a read whose result had the
 * value, and `bad-read` is the operation that revealed the anomaly. `lost` is the end of a node's last copy.
 */
export interface CopyMark {
  readonly kind: 'acknowledged' | 'rejected' | 'returned' | 'bad-read' | 'lost';
  readonly node: string;
  readonly atMs: number;
  /** A few words, such as `"read" returned 3` or `lost in a power failure`. */
  readonly text: string;
}

export interface CopyFault extends CopyPeriod {
  /** A noun, such as `partition` or `power failure`. */
  readonly name: string;
  readonly nodes: readonly string[];
  /** As in `FaultRecord`. */
  readonly links?: readonly (readonly string[])[];
}

export interface Copies {
  /** The history index of the write's invocation. */
  readonly op: number;
  /** The write as a conclusion names it, such as `"write 17" on key 0`. */
  readonly write: string;
  /** When the write was invoked. A period that began earlier keeps its true start. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** One lane for each node of the run. */
  readonly lanes: readonly CopyLane[];
  /** The messages that gave a node a copy, and the first that failed to do so on each link. */
  readonly transfers: readonly CopyTransfer[];
  /** In time order. */
  readonly marks: readonly CopyMark[];
  /** The faults that were in effect at some time of the picture. */
  readonly faults: readonly CopyFault[];
}
