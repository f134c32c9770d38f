/** The assertion files of one container, as its sidecar follows them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unreadableAssertionLine } from '../../../core/assertion.ts';
import { AssertionFiles, OVERWRITTEN, SHARED_FILE } from '../../linux/assertion-files.ts';
import { STOP_FAULTS, STOP_FAULTS_PROGRAM } from '../quiet-periods.ts';
import { OutputSplitter } from './output-splitter.ts';

/** The assertion file of a container's own processes. Each test command has another. */
export const MAIN_OUTPUT = 'main.jsonl';

export class AssertionOutput {
  readonly #directory: string;
  readonly #files: AssertionFiles;
  readonly #splitter: OutputSplitter;

  constructor(directory: string, onLine: (text: string) => void) {
    this.#files = new AssertionFiles(directory, onLine, 'anyone');
    this.#directory = directory;
    writeFileSync(join(directory, STOP_FAULTS), STOP_FAULTS_PROGRAM, { mode: 0o755 });
    this.#splitter = new OutputSplitter(directory, {
      onClosed: (file, isOverwritten) => {
        if (isOverwritten) onLine(unreadableAssertionLine(OVERWRITTEN, ''));
        this.#files.finish(file);
      },
      onFailure: (reason) =>
        onLine(unreadableAssertionLine('its assertion files cannot be followed', reason)),
    });
  }

  /** Before the container starts. */
  async prepare(): Promise<void> {
    await Promise.all([MAIN_OUTPUT, SHARED_FILE].map((name) => this.open(name)));
  }

  open(name: string): Promise<void> {
    return this.#splitter.add(name);
  }

  /** Lets a process continue that waits for this file. */
  reply(name: string): void {
    writeFileSync(join(this.#directory, name), '');
  }

  /** The command that was given this name has exited. */
  async finish(name: string): Promise<void> {
    await this.#splitter.remove(name);
    this.#files.finish(name);
  }

  /** The container has stopped. */
  async finishAll(): Promise<void> {
    await this.#splitter.removeAll();
    this.#files.finishAll();
    await this.prepare();
  }

  close(): void {
    this.#splitter.close();
    this.#files.close();
  }
}
