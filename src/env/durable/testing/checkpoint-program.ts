/**
 * A test program whose state is an append-only list of strings, stored in checkpoints. After each restart it
 * checks what it recovered.
 */
import { assert } from '../../../core/errors.ts';
import type { Capture } from '../capture.ts';
import type { Checkpoint } from '../checkpoints/checkpoint.ts';
import { Checkpoints } from '../checkpoints.ts';
import type { DurableEnv } from '../journal.ts';

const utf8 = { encode: new TextEncoder(), decode: new TextDecoder() };

/** What must survive a crash: the last committed checkpoint, or a later one. */
export class ExpectedCheckpoint {
  texts: readonly string[] = [];
  /** The length of the list in each checkpoint that may survive; 0 for none. */
  possible: readonly number[] = [0];
}

export class CheckpointProgram {
  readonly checkpoints: Checkpoints;
  readonly #kept: ExpectedCheckpoint;
  texts: string[] = [];
  isReady = false;
  readonly failures: string[] = [];
  captures = { full: 0, partial: 0 };

  constructor(env: DurableEnv, kept: ExpectedCheckpoint) {
    this.#kept = kept;
    const onDiskError = (operation: string, error: string) => this.failures.push(`${operation} ${error}`);
    this.checkpoints = new Checkpoints(env, { name: 'state', onDiskError });
    this.load((checkpoint) => {
      const number = checkpoint?.number ?? 0;
      assert(kept.possible.includes(number), `checkpoint ${number} is there, not one of ${kept.possible}`);
      assert(
        this.texts.every((text, i) => text === kept.texts[i]),
        'texts have changed',
      );
      kept.texts = this.texts;
      kept.possible = [number];
      this.isReady = true;
    });
  }

  /** Discards the state, and loads the current checkpoint. */
  load(done: (checkpoint: Checkpoint | null) => void): void {
    this.texts.length = 0;
    this.checkpoints.load(
      (part) => this.texts.push(...(JSON.parse(utf8.decode.decode(part)) as string[])),
      (checkpoint) => {
        const number = checkpoint?.number ?? 0;
        assert(this.texts.length === number, `${this.texts.length} texts instead of ${number}`);
        if (checkpoint !== null)
          assert(checkpoint.header[0] === number % 256, 'the header is of another one');
        done(checkpoint);
      },
    );
  }

  save(): void {
    const number = this.texts.length;
    const { since, isSaving } = this.checkpoints;
    if (isSaving || number <= (this.checkpoints.current?.number ?? 0)) return;
    const kept = this.#kept;
    kept.possible = [...kept.possible, number];
    this.captures[since === 0 ? 'full' : 'partial']++;
    const header = Uint8Array.of(number % 256);
    this.checkpoints.save({ number, header, capture: captureOf(this.texts, since) }, () => {
      kept.possible = [number];
    });
  }
}

/** Three strings per part; the list may grow meanwhile. */
function captureOf(texts: readonly string[], since: number): Capture {
  const end = texts.length;
  let next = since;
  return {
    since,
    next() {
      if (next >= end) return null;
      const part = texts.slice(next, Math.min(end, next + 3));
      next += part.length;
      return utf8.encode.encode(JSON.stringify(part));
    },
    close() {
      next = end;
    },
  };
}
