/** A simulated run of programs as a list of steps, in the programs' own terms. */

export interface RunSteps {
  /** In the order in which they happened. */
  readonly steps: readonly Step[];
  /** The frames that the steps' stacks refer to. */
  readonly frames: readonly SourceFrame[];
  /** The IP address of each node, which programs have in their data instead of its name. */
  readonly addresses: readonly { readonly node: string; readonly address: string }[];
  /** How many steps were not stored. */
  readonly omitted: number;
}

export interface Step {
  readonly kind:
    | 'operation'
    | 'result'
    | 'fault'
    | 'start'
    | 'stop'
    | 'loss'
    | 'message'
    | 'receipt'
    | 'file'
    | 'log';
  readonly atMs: number;
  /** The node or client that acts; the sender and the recipient of a message; the victims of a fault. */
  readonly lanes: readonly string[];
  /** Such as `POST /append` or `write wal, fsync`. Empty for a message of an unknown protocol. */
  readonly title: string;
  /** The start of the data. */
  readonly body?: string;
  /** A response that followed at once, or the one that completed an operation. */
  readonly response?: string;
  /** What became of it: that it was lost, late or not synced. */
  readonly notes?: readonly string[];
  /** When a message was received. Null if it never was. */
  readonly receivedMs?: number | null;
  /** The later steps that it stands for; `last` is the text of the last one, if that differs. */
  readonly repeats?: { readonly count: number; readonly untilMs: number; readonly last?: string };
  /** A repetition, a probe of the harness, or a step of the first start or after the anomaly. */
  readonly isRoutine?: true;
  /** Of a step of the kind `fault` that ends one. */
  readonly isHeal?: true;
  /** It belongs to an operation of the anomaly. */
  readonly isWitness?: true;
  /** Indices of frames, innermost first. */
  readonly stack?: readonly number[];
  /** The position in `stack` of the first frame that is not in a shared helper. */
  readonly site?: number;
}

export interface SourceFrame {
  readonly file: string;
  readonly line: number;
  /** The function; empty if it has no name. */
  readonly name: string;
  /** The lines around it, if the file could be read. */
  readonly excerpt?: { readonly firstLine: number; readonly lines: readonly string[] };
}
