/** A test program that stores strings in a journal, and checks what it recovered after each restart. */
import { assert } from '../../../core/errors.ts';
import type { Reader } from '../../wire/reader.ts';
import type { Writer } from '../../wire/writer.ts';
import type { JournalOwner } from '../journal/owner.ts';
import { type DurableEnv, Journal, type JournalOptions } from '../journal.ts';
import type { Machine } from './machine.ts';

const SEGMENT_BYTES = 300;

/** What must survive a crash. */
export class ExpectedJournal {
  /** By position; those that are not durable may be lost. */
  texts: readonly string[] = [''];
  durable = 0;
  /** Records before this one may be gone. */
  kept = 1;
}

export class JournalProgram implements JournalOwner {
  readonly journal: Journal;
  readonly #truth: ExpectedJournal;
  /** By position; those that were dropped are empty at first. */
  readonly #texts: string[] = [''];
  #first = 1;
  #sum = 0;
  isReady = false;
  readonly failures: string[] = [];

  constructor(
    machine: Machine,
    env: DurableEnv,
    truth: ExpectedJournal,
    options: Partial<JournalOptions> = {},
  ) {
    machine.onTurnEnd = () => this.journal.flush();
    this.#truth = truth;
    this.journal = new Journal(env, { name: 'log', segmentBytes: SEGMENT_BYTES, owner: this, ...options });
    this.journal.recover(() => this.#begin());
  }

  #begin(): void {
    const truth = this.#truth;
    const count = this.#texts.length;
    const found = this.#texts.slice(this.#first);
    const { position, durable } = this.journal;
    assert(position === count - 1 && durable === position, `${count} records, position ${position}`);
    assert(durable >= truth.durable, `${truth.durable} records were durable, and ${durable} are there`);
    assert(this.#first <= truth.kept, `record ${truth.kept} was kept, but the first is ${this.#first}`);
    assert(
      found.every((text, i) => text === truth.texts[this.#first + i]),
      'records have changed',
    );
    assert(this.#sum === truth.texts.slice(0, count).join('').length, 'the preamble was wrong');
    this.#texts.splice(0, this.#first, ...truth.texts.slice(0, this.#first));
    truth.texts = this.#texts;
    truth.durable = durable;
    this.isReady = true;
  }

  write(text: string): void {
    this.#take(text);
    this.journal.record().string(text);
  }

  #take(text: string): void {
    this.#texts.push(text);
    this.#sum += text.length;
  }

  /** Drops the older half of the durable records. */
  dropHalf(): void {
    const before = Math.max(this.#truth.kept, Math.ceil(this.journal.durable / 2));
    this.#truth.kept = before;
    this.journal.dropBefore(before);
  }

  writePreamble(to: Writer): void {
    to.varint(this.#texts.length).varint(this.#sum);
  }

  readPreamble(from: Reader): void {
    this.#first = from.varint();
    this.#sum = from.varint();
    for (let i = 1; i < this.#first; i++) this.#texts.push('');
  }

  readRecord(from: Reader, position: number): void {
    assert(position === this.#texts.length, `record ${position} comes after ${this.#texts.length - 1}`);
    this.#take(from.string());
    assert(from.remaining === 0, `record ${position} is too long`);
  }

  onDurable(): void {
    this.#truth.durable = this.journal.durable;
  }

  onDiskError(operation: string, error: string): void {
    this.failures.push(`${operation} ${error}`);
  }
}
