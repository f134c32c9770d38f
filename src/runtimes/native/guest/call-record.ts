/**
 * The system calls of a run whose trace is recorded. The trace has only one digest for each turn, so two such
 * records say which program did what first differently, and what is known to keep it from replaying.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { getSystemErrorName } from 'node:util';
import { hashBytes, hashString } from '../../../core/random.ts';
import type { Divergence, ProgramRecord, Trace } from '../../../sim/trace.ts';
import { nameOfCall } from '../abi/system-calls.ts';
import { callInputs } from './call-log.ts';
import type { GuestProcess } from './process.ts';
import type { Thread } from './thread.ts';

/** `turn` is the length of the trace when the call's turn started. `input` is a digest. */
const COLUMN = { turn: 0, program: 1, call: 2, result: 3, input: 4, count: 5 } as const;
/** Stands for the result of a call that waits, or whose result is not in the trace. */
const NO_RESULT = -0x8000_0000;
const TEXT_CHARS_MAX = 1024;
const EXCERPT = { beforeChars: 20, chars: 60 } as const;
/** A line of `/proc/PID/maps` for executable memory without a file. */
const GENERATED_CODE = /^\S+ ..x. \S+ \S+ \d+ *($|\[anon|\[heap|\/dev\/zero)/m;

interface Program {
  readonly node: string;
  readonly name: string;
  /** Each is a predicate of the program. */
  readonly hazards: Set<string>;
}

export class CallRecord implements ProgramRecord {
  readonly #trace: Trace;
  readonly #programs: Program[] = [];
  /** A child of `fork` has the image of its parent. */
  readonly #indices = new WeakMap<GuestProcess['image'], number>();
  /** By row: the paths or the output of a call. Other data would take too much memory. */
  readonly #texts = new Map<number, string>();
  #cells = new Int32Array(1024 * COLUMN.count);
  #length = 0;
  #turn = 0;

  constructor(trace: Trace) {
    this.#trace = trace;
  }

  onTurn(): void {
    this.#turn = this.#trace.length;
  }

  /** `deadlineNs` is the end of its wait. */
  onCall(thread: Thread, result: number | undefined, deadlineNs = 0): void {
    if (this.#length === this.#cells.length) {
      const bigger = new Int32Array(2 * this.#length);
      bigger.set(this.#cells);
      this.#cells = bigger;
    }
    const { data, text } = callInputs(thread, result ?? 0);
    if (text !== undefined) this.#texts.set(this.#length, text.slice(0, TEXT_CHARS_MAX));
    const input =
      (data === undefined ? hashString(text ?? '') : hashBytes(data, 0, data.length)) ^ deadlineNs;
    const program = this.#indexOf(thread.process);
    this.#cells.set([this.#turn, program, thread.call, result ?? NO_RESULT, input], this.#length);
    this.#length += COLUMN.count;
  }

  addHazard(process: GuestProcess, hazard: string): void {
    this.#programs[this.#indexOf(process)]!.hazards.add(hazard);
  }

  /** Call while the real process exists. The calls that create such memory run without a stop. */
  onEnd(process: GuestProcess): void {
    const maps = `/proc/${process.leader.id}/maps`;
    // It is missing if the process was killed from outside.
    if (existsSync(maps) && GENERATED_CODE.test(readFileSync(maps, 'latin1')))
      this.addHazard(process, 'has generated code, as a JIT compiler does, in which RDRAND is not trapped');
  }

  divergence(other: this, entry: number): Divergence | undefined {
    for (let row = 0; ; row += COLUMN.count) {
      const [first, second] = [this.#call(row, entry), other.#call(row, entry)];
      if (first === undefined && second === undefined) return undefined;
      if (first !== undefined && second !== undefined && first.every((cell, i) => cell === second[i]))
        continue;
      const [record, call] = first === undefined ? [other, second!] : [this, first];
      const { node, name } = record.#programs[call[COLUMN.program]!]!;
      const texts = excerpts(this.#texts.get(row), other.#texts.get(row));
      const [a, b] = [formatCall(first, texts[0]), formatCall(second, texts[1])];
      const hidden = call[COLUMN.result] === NO_RESULT ? 'timeouts' : 'data';
      const observation =
        a === b ? `${a} in both runs, but with different ${hidden}` : `first ${a}, then ${b}`;
      return { node, program: name, observation };
    }
  }

  hazardsOf(node: string, program?: string): string[] {
    const programs = this.#programs.filter(
      (each) => each.node === node && each.name === (program ?? each.name),
    );
    return programs.flatMap(({ name, hazards }) => [...hazards].map((each) => `${name} ${each}`));
  }

  /** Undefined if its turn started after the entry, where any difference may be a mere consequence. */
  #call(row: number, entry: number): Int32Array | undefined {
    const isEarly = row < this.#length && this.#cells[row + COLUMN.turn]! <= entry;
    return isEarly ? this.#cells.subarray(row, row + COLUMN.count) : undefined;
  }

  #indexOf({ image, machine }: GuestProcess): number {
    if (!this.#indices.has(image)) {
      this.#indices.set(image, this.#programs.length);
      this.#programs.push({ node: machine.name, name: path.posix.basename(image.file), hazards: new Set() });
    }
    return this.#indices.get(image)!;
  }
}

/** The parts of two texts around their first difference. */
function excerpts(first = '', second = ''): string[] {
  let same = 0;
  while (same < first.length && first[same] === second[same]) same++;
  const start = first === second ? 0 : Math.max(0, same - EXCERPT.beforeChars);
  const end = start + EXCERPT.chars;
  return [first, second].map(
    (text) =>
      text &&
      JSON.stringify(`${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`),
  );
}

function formatCall(call: Int32Array | undefined, text = ''): string {
  if (call === undefined) return 'no call';
  const result = call[COLUMN.result]!;
  const value =
    result === NO_RESULT ? '' : ` = ${result < 0 && result > -4096 ? getSystemErrorName(result) : result}`;
  return `${nameOfCall(call[COLUMN.call]!)}(${text})${value}`;
}
