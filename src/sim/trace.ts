/**
 * The trace: a hash over every event (time, kind, process, content), so that two runs can be compared by
 * sixteen hex digits. When recording, it also retains the events in columns, so that the first difference can
 * be named.
 */

import type { TraceView } from '../core/cluster.ts';
import type { Machine } from './process.ts';

/** The kinds of trace entries. */
export const TRACE_KINDS = ['deliver', 'callback', 'log', 'operation', 'fault', 'crash', 'start'] as const;
export type TraceKind = (typeof TRACE_KINDS)[number];
export const KIND: Readonly<Record<TraceKind, number>> = Object.freeze({
  deliver: 0,
  callback: 1,
  log: 2,
  operation: 3,
  fault: 4,
  crash: 5,
  start: 6,
});

const COLUMNS = 4;

/** The first thing that a program has done differently in two runs. */
export interface Divergence {
  readonly node: string;
  readonly program: string;
  readonly observation: string;
}

/** What a runtime records of its programs beside the trace, to explain a difference. */
export interface ProgramRecord {
  /** Looks no further than this entry of the trace. */
  divergence(other: this, entry: number): Divergence | undefined;
  /** Clauses that say what may keep one program, or any program of the node, from replaying. */
  hazardsOf(node: string, program?: string): string[];
}

export class Trace implements TraceView {
  /** Entries so far. */
  length = 0;
  programs: ProgramRecord | undefined;
  #high = 0x243f6a88;
  #low = 0x85a308d3 | 0;
  #record: Float64Array | null;
  /** When recording: the machines by index, and the sender of each delivery by entry. */
  readonly #machines: Pick<Machine, 'id' | 'programs'>[] = [];
  readonly #senders: string[] = [];
  #isClosed = false;

  constructor(recording: boolean) {
    this.#record = recording ? new Float64Array(COLUMNS * 1024) : null;
  }

  get isRecording(): boolean {
    return this.#record !== null;
  }

  addMachine({ id, index, programs }: Machine): void {
    if (this.isRecording) this.#machines[index] = { id, programs };
  }

  /** Adds an entry. `digest` is a 32-bit hash of its content. */
  add(timeNs: number, kind: number, process: number, digest: number, sender: string | null = null): void {
    if (this.#isClosed) return;
    const timeLow = timeNs | 0;
    const word = Math.imul((timeNs / 0x1_0000_0000) | 0, 0x9e3779b1) + kind * 0x1000193 + process;
    let high = Math.imul(this.#high ^ timeLow, 0x85ebca6b);
    high = Math.imul((high ^ (high >>> 15)) + word, 0xc2b2ae35) ^ digest;
    let low = Math.imul(this.#low ^ digest, 0x27d4eb2f);
    low = Math.imul((low ^ (low >>> 13)) + timeLow, 0x165667b1) ^ word;
    this.#high = high ^ (high >>> 16);
    this.#low = low ^ (low >>> 14);
    if (this.#record !== null) this.#keep(timeNs, kind, process, digest, sender);
    this.length++;
  }

  /** Ignores all further entries. */
  close(): void {
    this.#isClosed = true;
  }

  #keep(timeNs: number, kind: number, process: number, digest: number, sender: string | null): void {
    if (sender !== null) this.#senders[this.length] = sender;
    const at = this.length * COLUMNS;
    if (at >= this.#record!.length) {
      const bigger = new Float64Array(this.#record!.length * 2);
      bigger.set(this.#record!);
      this.#record = bigger;
    }
    const record = this.#record!;
    record[at] = timeNs;
    record[at + 1] = kind;
    record[at + 2] = process;
    record[at + 3] = digest;
  }

  /** Sixteen hex digits. */
  get hash(): string {
    const hex = (word: number) => (word >>> 0).toString(16).padStart(8, '0');
    return hex(this.#high) + hex(this.#low);
  }

  /** Describes an entry; only when recording. */
  describe(index: number): string {
    const record = this.#record;
    if (record === null || index >= this.length) return 'the end of the run';
    const at = index * COLUMNS;
    const digest = (record[at + 3]! >>> 0).toString(16).padStart(8, '0');
    const kind = TRACE_KINDS[record[at + 1]!]!;
    const [machine, sender] = [this.#machineOf(index), this.#senders[index]];
    const where =
      machine === undefined
        ? `process ${record[at + 2]}`
        : `${sender ? `from ${sender} to` : 'on'} ${machine}`;
    return `${kind} at ${(record[at]! / 1e6).toFixed(6)} ms, ${where}, content ${digest}`;
  }

  /** Operations and faults belong to a process of the history instead. */
  #machineOf(index: number): string | undefined {
    const [, kind, process] = this.#record?.subarray(index * COLUMNS) ?? [];
    if (index >= this.length || kind === KIND.operation || kind === KIND.fault) return undefined;
    return this.#machines[process!]?.id;
  }

  /** Who has caused the first difference, which is at `index`, and why, as far as the two runs show it. */
  explainDifference(view: TraceView, index: number): string {
    const other = view as Trace;
    const divergence = other.programs && this.programs?.divergence(other.programs, index);
    const [origin, otherOrigin] = [this, other].map((each) => each.#senders[index] ?? each.#machineOf(index));
    // If the events belong to different nodes, either node may have caused the difference.
    const nodes = divergence ? [divergence.node] : [...new Set([origin ?? [], otherOrigin ?? []].flat())];
    const hazards = new Set(
      [this, other].flatMap(({ programs }) =>
        nodes.flatMap((node) => programs?.hazardsOf(node, divergence?.program) ?? []),
      ),
    );
    const reason =
      hazards.size === 0 ? 'the reason is not known' : `possible reason: ${[...hazards].join(', or ')}`;
    if (divergence !== undefined) {
      const { program, node, observation } = divergence;
      return `${program} on node ${node} diverged: ${observation}; ${reason}`;
    }
    return nodes.length === 0
      ? reason
      : `${nodes.map((node) => this.#withPrograms(node)).join(' or ')} diverged; ${reason}`;
  }

  #withPrograms(node: string): string {
    const programs = [...(this.#machines.find((each) => each?.id === node)?.programs ?? [])];
    const names = programs.map((file) => file.slice(file.lastIndexOf('/') + 1));
    return names.length === 0 ? node : `${node} (${names.join(', ')})`;
  }

  /** The index of the first entry in which two recorded traces differ; -1 if they are equal. */
  firstDifference(view: TraceView): number {
    const other = view as Trace;
    const end = Math.max(this.length, other.length) * COLUMNS;
    for (let i = 0; i < end; i++) {
      if (i >= this.length * COLUMNS || i >= other.length * COLUMNS) return Math.floor(i / COLUMNS);
      if (this.#record![i] !== other.#record![i]) return Math.floor(i / COLUMNS);
    }
    return -1;
  }
}
