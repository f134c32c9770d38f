/** A run of programs as a list of steps, in the programs' own terms. */

export interface RunSteps {
  /** In the order in which they happened. */
  readonly steps: readonly Step[];
  /** The frames that the steps' stacks refer to. */
  readonly frames: readonly SourceFrame[];
  /** The IP address of each node, which programs have in their data instead of its name. */
  readonly addresses: readonly { readonly node: string; readonly address: string }[];
  /** How many steps were not stored. */
  readonly omitted: number;
  /** Only for a real run: sentences that say what its recording cannot show. */
  readonly limits?: readonly string[];
}

/** What a failing real run keeps of its recorded calls, for one anomaly. */
export interface WitnessCalls {
  /** The message of the anomaly. */
  readonly anomaly: string;
  readonly steps: RunSteps;
  /** Both are omitted if the calls show nothing. */
  readonly conclusion?: readonly string[];
  readonly diagnosis?: { readonly stage: string; readonly defect: string };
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
  /** The offset in `body` at which the parameters of a SQL statement start. */
  readonly parametersAt?: number;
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
  /** The history index of the invocation that caused it. */
  readonly operation?: number | undefined;
  /** Of an operation and its result: the operation's function, such as `read`. */
  readonly f?: string;
  /** An operation of the anomaly has caused it, or it is a worker's step with the id of such an operation. */
  readonly isWitness?: true;
  /** The step has no known part in the anomaly, and is shown only on request, as routine steps are. */
  readonly isFolded?: true;
  /** The run passes if this message is dropped, or delivered despite a fault. */
  readonly isDecisive?: true;
  /** The conclusion cites it, as the `main` step or as another, or it is `related` to the anomaly's data. */
  readonly emphasis?: 'main' | 'cited' | 'related';
  /** Of a request with an emphasis, whose response has a step of its own. */
  readonly laterResponse?: string;
  /** What went wrong with a file operation. */
  readonly mishap?: 'failed' | 'lost' | 'prevented' | undefined;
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

const LANDMARKS: readonly Step['kind'][] = ['fault', 'start', 'stop', 'loss'];
const LEADER_CHANGE =
  /\b(?:bec[ao]m\w+|elected|promoted|now|new)[ -](?:as |to |the )*(?:leader|primary|master)\b|^\S*leads\b/i;
const FAILURE = /^(?:assertion violated:|exited )/;

/** A fault, a start, a crash, a loss, a new leader or a violated assertion. These are never folded. */
export function isLandmark({ kind, body = '' }: Pick<Step, 'kind' | 'body'>): boolean {
  return LANDMARKS.includes(kind) || (kind === 'log' && (LEADER_CHANGE.test(body) || FAILURE.test(body)));
}

export function isCited({ emphasis }: Pick<Step, 'emphasis'>): boolean {
  return emphasis === 'main' || emphasis === 'cited';
}

/** Splits the body of a step before its SQL parameters, which must stay visible when the rest is cut. */
export function splitParameters(
  body: string,
  at: number = body.length,
): [statement: string, parameters: string] {
  return [body.slice(0, at), body.slice(at)];
}

const SYMBOLS: readonly (readonly [RegExp, string])[] = [
  [/·/, '· stands for unprintable bytes.'],
  [/⏎/, '⏎ stands for a line break.'],
  [/\bEVAL\w* \{/, 'A Lua script is shown as the commands in its source, in braces.'],
];

/** A sentence for each symbol in the texts that replaces bytes of the recorded data. */
export function symbolLegend(texts: readonly string[]): string[] {
  return SYMBOLS.filter(([symbol]) => texts.some((text) => symbol.test(text))).map(
    ([, sentence]) => sentence,
  );
}
