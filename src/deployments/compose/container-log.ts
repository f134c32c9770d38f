/** Follows the output of a container across restarts, without losing or repeating a line. */

import { type Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Container } from 'dockerode';
import type { Crash } from '../../core/crash.ts';
import { LineSplitter } from '../../env/real/host-protocol.ts';
import { LastLines } from '../project/last-lines.ts';

/** The engine's prefix of each log entry. */
const TIMESTAMP = /^(\S{19})\.(\d{9})Z /;
/** The engine reports an exit before the last lines of the log have been read. */
const CATCH_UP_MS = 1000;

export class ContainerLog {
  readonly #container: Container;
  readonly #hasTty: boolean;
  readonly #onLine: (line: string) => void;
  readonly #onError: (error: unknown) => void;
  readonly #last = new LastLines();
  #sinceNs = 0n;
  #following: Promise<void> = Promise.resolve();

  constructor(
    container: Container,
    {
      hasTty,
      onLine,
      onError,
    }: { hasTty: boolean; onLine(line: string): void; onError(error: unknown): void },
  ) {
    this.#container = container;
    this.#hasTty = hasTty;
    this.#onLine = onLine;
    this.#onError = onError;
  }

  /** Reads what is new, until the container stops. Call it after each start. */
  follow(): Promise<void> {
    this.#following = this.#following.then(() => this.#read()).catch(this.#onError);
    return this.#following;
  }

  /** Resolves when `lastLines` is up to date, whether or not the container has stopped. */
  async catchUp(): Promise<void> {
    await Promise.race([this.follow(), sleep(CATCH_UP_MS)]);
  }

  get lastLines(): string {
    return this.#last.text;
  }

  crash(exitCode: number): Crash {
    return this.#last.crash(exitCode);
  }

  async #read(): Promise<void> {
    const since = `${this.#sinceNs / 1_000_000_000n}.${String(this.#sinceNs % 1_000_000_000n).padStart(9, '0')}`;
    const options = { follow: true, stdout: true, stderr: true, timestamps: true, since } as const;
    const stream = (await this.#container.logs(options)) as Readable;
    const splitters = [0, 1].map(
      () => new LineSplitter((line) => this.#emit(this.#hasTty ? this.#unstamped(line) : line)),
    );
    if (this.#hasTty) stream.setEncoding('utf8').on('data', (text: string) => splitters[0]!.push(text));
    else {
      // Each frame is one entry with its own timestamp; a long line spans several.
      const [stdout, stderr] = splitters.map(
        (lines) =>
          new Writable({
            write: (frame: Buffer, _encoding, done) => {
              lines.push(this.#unstamped(frame.toString()));
              done();
            },
          }),
      );
      this.#container.modem.demuxStream(stream, stdout!, stderr!);
    }
    await finished(stream);
    for (const lines of splitters) lines.end();
  }

  #unstamped(entry: string): string {
    const found = TIMESTAMP.exec(entry);
    if (found === null) return entry;
    const nextNs = BigInt(Date.parse(`${found[1]}Z`)) * 1_000_000n + BigInt(found[2]!) + 1n;
    if (nextNs > this.#sinceNs) this.#sinceNs = nextNs;
    return entry.slice(found[0].length);
  }

  #emit(raw: string): void {
    const line = raw.trimEnd();
    if (line === '') return;
    this.#last.add(line);
    this.#onLine(line);
  }
}
