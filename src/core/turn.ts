/** One event of a simulated process, with all that its program does about it, and what had led to it. */
export interface Turn {
  /** From 1 on, in order of time; with the same past it is the same turn in every run. */
  readonly number: number;
  /** Node or client that it happened to. */
  readonly on: string;
  readonly timeNs: number;
  /** The turn in which the message was sent, the timer set or the disk asked; 0 where the harness did it. */
  readonly cause: number;
  /** Sender of the message that came in; null for a timer or a disk that is done. */
  readonly from: string | null;
  /** By how much faults have put the wall clock of the machine wrong. */
  readonly skewMs: number;
  /** Its disk has not synced all that was written. */
  readonly isUnsynced: boolean;
  /** What crashes have taken from that disk so far. */
  readonly lostBytes: number;
}
