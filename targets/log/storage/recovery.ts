/**
 * Log recovery. Headers and footers describe most segments, so only the last segment is scanned, along with
 * any whose footer is missing or corrupt. Headers are read from the last segment back, because each names its
 * predecessor.
 */
import { CorruptFileError, type Disk, type DiskDone, inOrder, writeEnd } from '../../../src/index.ts';
import type { BatchHead } from '../batch.ts';
import type { AbortedTransaction } from './aborted-transactions.ts';
import { type Context, readContext } from './context.ts';
import { Epochs } from './epochs.ts';
import { readFooter } from './footer.ts';
import type { LogFiles } from './log-files.ts';
import { ProducerStates } from './producer-states.ts';
import { Segment } from './segment.ts';
import { decodeHead, headBytesOf, type ReadHead } from './segment-head.ts';
import { SegmentScan } from './segment-scan.ts';
import { SparseIndex } from './sparse-index.ts';

/** Most headers are smaller, so one read is enough. */
const FIRST_READ_BYTES = 1 << 13;

export interface RecoveryHost {
  readonly disk: Disk;
  readonly files: LogFiles;
  /** The log's name, as NODE/NAME. */
  readonly log: string;
  readonly indexBytes: number;
  readonly scanBytes: number;
  /** Recovery fills in these two. */
  readonly epochs: Epochs;
  readonly producers: ProducerStates;
}

interface Found {
  readonly segment: Segment;
  readonly head: ReadHead;
  readonly fileBytes: number;
}

export class Recovery {
  readonly #host: RecoveryHost;
  readonly #done: () => void;
  /** In offset order. */
  readonly #found: Found[] = [];
  #lastScan: SegmentScan | null = null;
  /** The segments that had no valid footer. */
  readonly scanned: Segment[] = [];

  /** Throws `CorruptFileError` from a disk callback. */
  constructor(host: RecoveryHost, done: () => void) {
    this.#host = host;
    this.#done = done;
    host.disk.list((error, names) => {
      if (error !== null) throw new CorruptFileError(`the folder of ${host.log} cannot be read (${error})`);
      const last = host.files.recover(names);
      if (last === 0) done();
      else this.#readHead(last);
    });
  }

  /** Oldest first. Empty for a new log. */
  get segments(): Segment[] {
    return this.#found.map(({ segment }) => segment);
  }

  /** The number of the last write in the last segment. */
  get lastWrite(): number {
    return this.#lastScan!.last.number;
  }

  get tornBytes(): number {
    const { segment, fileBytes } = this.#found.at(-1)!;
    return fileBytes - segment.headBytes - segment.dataBytes;
  }

  #readHead(number: number, bytes = FIRST_READ_BYTES): void {
    const { disk, files } = this.#host;
    if (number <= files.dropped) {
      this.#summarize(0, []);
      return;
    }
    files.expect(number);
    const file = files.current(number);
    disk.readPart(file, 0, bytes, (error, content) => {
      if (error !== null) throw new CorruptFileError(`${file} cannot be read (${error})`);
      const headBytes = headBytesOf(content);
      if (headBytes > bytes && content.length === bytes) this.#readHead(number, headBytes);
      else
        disk.size(file, (_error, fileBytes) => {
          const found = this.#parseHead(number, content, fileBytes);
          this.#found.unshift(found);
          this.#readHead(found.segment.since - 1);
        });
    });
  }

  #parseHead(number: number, content: Uint8Array, fileBytes: number): Found {
    const { files, log, indexBytes } = this.#host;
    const file = files.current(number);
    const head = decodeHead(file, content);
    if (head.log !== log) throw new CorruptFileError(`${file} belongs to ${head.log}, and this is ${log}`);
    if (head.number !== number) throw new CorruptFileError(`${file} is segment ${head.number} by its head`);
    const { since, base, headBytes, cleanTo } = head;
    const index = new SparseIndex(cleanTo > 0 ? 0 : indexBytes);
    const segment = new Segment({ number, since, base, index });
    segment.end = this.#found[0]?.segment.base ?? Number.POSITIVE_INFINITY;
    segment.headBytes = headBytes;
    segment.cleanTo = cleanTo;
    // What compaction purged is not recorded, so assume the most.
    segment.purgedTo = cleanTo;
    segment.isWritten = true;
    return { segment, head, fileBytes };
  }

  /** Loads each segment from its footer, and scans the last one. */
  #summarize(index: number, earlier: readonly AbortedTransaction[]): void {
    const { disk, files } = this.#host;
    const found = this.#found[index]!;
    const { segment, fileBytes } = found;
    if (index === this.#found.length - 1) {
      const { epochs, producers } = this.#host;
      this.#scan(found, this.#host, (scan) => {
        this.#lastScan = scan;
        producers.addAborted(earlier);
        epochs.dropBefore(this.#found[0]!.segment.base);
        this.#done();
      });
      return;
    }
    const next = (aborted: readonly AbortedTransaction[]) =>
      this.#summarize(index + 1, [...earlier, ...aborted]);
    readFooter(disk, { file: files.current(segment.number), fileBytes, segment }, (aborted) => {
      if (aborted !== null) next(aborted);
      else {
        this.scanned.push(segment);
        const producers = new ProducerStates();
        this.#scan(found, { epochs: new Epochs(), producers }, () =>
          next(producers.abortedBy(segment.base, segment.end)),
        );
      }
    });
  }

  /** Scans the segment, advancing `into` from its start to its end. */
  #scan({ segment, head, fileBytes }: Found, into: Context, done: (scan: SegmentScan) => void): void {
    const { disk, files } = this.#host;
    const { epochs, producers } = into;
    const { headBytes, firstBytes } = head;
    const file = files.current(segment.number);
    const end = segment.end === Number.POSITIVE_INFINITY ? null : segment.end;
    readContext(head.context, into);
    const onBatch = (batch: BatchHead, position: number) => {
      const { baseOffset: offset, epoch, timeMs } = batch;
      if (offset >= segment.end) return;
      if (offset !== producers.position)
        throw new CorruptFileError(`${file} has offset ${offset} where ${producers.position} should be`);
      epochs.add(epoch, offset);
      producers.apply(batch);
      segment.index.add({ offset, position }, timeMs);
    };
    const { scanBytes } = this.#host;
    const source = { file, fileBytes, segment: segment.number, headBytes, firstBytes, end, scanBytes };
    new SegmentScan(disk, source, {
      onBatch,
      done: (scan) => {
        segment.end = producers.position;
        segment.dataBytes = scan.dataBytes;
        done(scan);
      },
    });
  }

  /** Rewrites the last write, which may only be in the page cache, and truncates the torn tail after it. */
  repairTail(done: DiskDone): void {
    const { disk, files } = this.#host;
    const { segment } = this.#found.at(-1)!;
    const { position, bytes } = this.#lastScan!.last;
    const end = { file: files.current(segment.number), offset: segment.headBytes + position, bytes };
    inOrder([(next) => writeEnd(disk, end, next), (next) => disk.syncDir(next)], done);
  }
}
