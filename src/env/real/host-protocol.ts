/**
 * The protocol between a deployment and a node process. The configuration is one JSON object on the command
 * line; each line on standard input requests a clock reading, and the node exits when that input ends. On
 * standard output, lines that start with `{"control":` are reports and all others are log lines.
 */
import type { NodeId } from '../../core/node.ts';
import type { Settings } from '../../core/setting.ts';
import type { Address } from './dialler.ts';

/** The configuration of a node process. */
export interface HostSpec {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  /** Token of the cluster, which connections must show. */
  readonly cluster: string;
  /**
   * The module whose default export is the target; `bugPath` is the one whose program replaces the target's.
   * Both are plain JavaScript; a relative path starts at the root of this package.
   */
  readonly targetPath: string;
  readonly bugPath?: string;
  /** All settings of the target. */
  readonly settings: Settings;
  readonly dataDirectory: string;
  /** Port 0 selects an ephemeral port. */
  readonly listen: Address;
  readonly addresses: Readonly<Record<NodeId, Address>>;
  /** Where to serve `/metrics` and `/health`; off by default. */
  readonly monitor?: Address;
  readonly seed?: number;
  /** Connections may die silently, as they do across machines. */
  readonly findDeadLines?: boolean;
  /** The `host.js` of another installation, which runs the node in place of this one's. */
  readonly entryPoint?: string;
  /** How long the process that starts the node waits for it to listen. */
  readonly startTimeoutMs?: number;
}

/** The clocks as the process reads them; `monotonicMs` has the same origin across the machine. */
export interface HostClocks {
  readonly wallMs: number;
  readonly monotonicMs: number;
  /** The largest tolerated gap between the two readings. */
  readonly errorMs: number;
}

/** A reading during which the process was preempted is repeated, a few times at most. */
const READINGS_MAX = 10;
const GOOD_ERROR_MS = 0.2;

export function readClocks(): HostClocks {
  let best = readTurn();
  for (let i = 1; i < READINGS_MAX && best.errorMs > GOOD_ERROR_MS; i++) {
    const next = readTurn();
    if (next.errorMs < best.errorMs) best = next;
  }
  return best;
}

/** Waits for the wall clock to tick, which brackets that moment between two monotonic readings. */
function readTurn(): HostClocks {
  let beforeMs = monotonicMs();
  const startMs = Date.now();
  let lookedMs = monotonicMs();
  for (;;) {
    const wallMs = Date.now();
    const nowMs = monotonicMs();
    if (wallMs !== startMs) return { wallMs, monotonicMs: nowMs, errorMs: nowMs - beforeMs };
    beforeMs = lookedMs;
    lookedMs = nowMs;
  }
}

function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export type HostReport =
  /** The program has been started and the port is open. */
  | { readonly control: 'listening'; readonly port: number }
  /** The program's current role. */
  | { readonly control: 'status'; readonly role: string }
  /** The reply to a clock request. */
  | ({ readonly control: 'clocks' } & HostClocks)
  /** The node could not be started; the process ends with code 1. */
  | { readonly control: 'failed'; readonly code: string; readonly errorText: string };

const REPORT_PREFIX = '{"control":';

export function formatReport(report: HostReport): string {
  return `${JSON.stringify(report)}\n`;
}

/** Parses a line as a report; null for a log line. */
export function parseReport(line: string): HostReport | null {
  if (!line.startsWith(REPORT_PREFIX)) return null;
  try {
    return JSON.parse(line) as HostReport;
  } catch {
    return null;
  }
}

/** Splits streamed text into lines; `end` flushes an unterminated one. */
export class LineSplitter {
  #rest = '';
  readonly #onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  push(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop()!;
    for (const line of lines) this.#onLine(line);
  }

  end(): void {
    if (this.#rest !== '') this.#onLine(this.#rest);
    this.#rest = '';
  }
}
