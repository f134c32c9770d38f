/**
 * Follows the log of one container of a pod across its restarts. The API can resume a log only at a whole
 * second, so the lines that were already read are recognized by their timestamps.
 */
import type { Readable } from 'node:stream';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { ContainerStatus } from '../objects.ts';
import { until } from './until.ts';

const TIMESTAMP = /^(\d{4}-\S{14})(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) /;
/** How soon a log that has ended is requested again, if its container still seems to run. */
const RETRY_MS = 1000;
/** The limit on a request that does not follow the log. */
const READ_MS_MAX = 5000;

export interface ContainerLogOptions {
  /** Requests the container's log, with these further parameters. */
  open(query: string, signal: AbortSignal): Promise<Readable>;
  onLine(line: string): void;
}

export class PodContainerLog {
  readonly #options: ContainerLogOptions;
  readonly #stop = new AbortController();
  readonly #following: Promise<void>;
  #status: ContainerStatus;
  #isGone = false;
  #isReading = false;
  /** The restarts whose previous log has been read. */
  #restartCount = 0;
  /** The latest timestamp, and the number of lines that had it. */
  #position = { timeNs: 0n, count: 0 };

  /** The container must have been started. */
  constructor(status: ContainerStatus, options: ContainerLogOptions) {
    this.#status = status;
    this.#options = options;
    this.#following = this.#follow();
  }

  update(status: ContainerStatus): void {
    this.#status = status;
  }

  /** The pod has been deleted, and another may have its name. Resolves when the open request has ended. */
  async onGone(): Promise<void> {
    this.#isGone = true;
    await until(() => !this.#isReading, this.#stop.signal, READ_MS_MAX);
    this.#stop.abort();
  }

  /** The container has exited, and the rest of its log is on its way. */
  get isBehind(): boolean {
    const { restartCount, state } = this.#status;
    return !this.#isGone && (restartCount > this.#restartCount || (this.#isReading && !state?.running));
  }

  /** Stops following, and reads what is left. */
  async finish(): Promise<void> {
    this.#stop.abort();
    await this.#following;
    await this.#readPrevious();
    await this.#read('', AbortSignal.timeout(READ_MS_MAX));
  }

  async #follow(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted && !this.#isGone) {
      const { containerID } = this.#status;
      await this.#readPrevious();
      const isWhole = await this.#read('&follow=true', signal);
      const hasRestarted = (): boolean => this.#status.containerID !== containerID;
      await until(hasRestarted, signal, RETRY_MS);
      if (isWhole) await until(() => hasRestarted() || this.#status.state?.running !== undefined, signal);
    }
  }

  /** A container that ran only briefly may have been replaced before its log was requested. */
  async #readPrevious(): Promise<void> {
    const { restartCount } = this.#status;
    if (restartCount <= this.#restartCount) return;
    await this.#read('&previous=true', AbortSignal.timeout(READ_MS_MAX));
    this.#restartCount = restartCount;
  }

  /** Resolves to false if the request has failed. The pod watch reports an API server that is lost. */
  async #read(query: string, signal: AbortSignal): Promise<boolean> {
    if (this.#isGone) return false;
    const known = { ...this.#position };
    const since = new Date(Number(known.timeNs / 1_000_000_000n) * 1000).toISOString().replace('.000', '');
    const lines = new LineSplitter((entry) => this.#onEntry(entry, known));
    this.#isReading = true;
    try {
      const stream = await this.#options.open(`timestamps=true&sinceTime=${since}${query}`, signal);
      for await (const text of stream.setEncoding('utf8')) lines.push(text as string);
      lines.end();
      return true;
    } catch {
      return false;
    } finally {
      this.#isReading = false;
    }
  }

  /** `known`: the position at the start of the request. */
  #onEntry(entry: string, known: { readonly timeNs: bigint; count: number }): void {
    const found = TIMESTAMP.exec(entry);
    // A line without a timestamp is the kubelet's own, and says that a log no longer exists.
    if (found === null) return;
    const [stamp, seconds, fraction = '', zone] = found;
    const timeNs = BigInt(Date.parse(`${seconds}${zone}`)) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
    if (timeNs < known.timeNs || (timeNs === known.timeNs && known.count-- > 0)) return;
    if (timeNs > this.#position.timeNs) this.#position = { timeNs, count: 0 };
    if (timeNs === this.#position.timeNs) this.#position.count++;
    const line = entry.slice(stamp.length).trimEnd();
    if (line !== '') this.#options.onLine(line);
  }
}
