/** Once a broker is idle, its files, segments, indexes and caches agree, and compaction has caught up. */
import { type InvariantMonitor, numberedFile, type ObservedCluster } from '../../../src/index.ts';
import type { LogNode } from '../node.ts';
import type { Replica } from '../replication/replica.ts';
import { type LogSettings, settingsOf } from '../settings.ts';
import { MARK_BYTES } from '../storage/mark.ts';
import { retentionProblem } from './retention.ts';

/** A log with fewer offsets is far from the cache's limit on the number of chunks. */
const SHORT_LOG = 500;

export class StorageLayout implements InvariantMonitor<LogNode> {
  readonly #cluster: ObservedCluster<LogNode>;
  readonly #settings: LogSettings;
  /** Replicas become idle at different times, so each has to pass once. */
  readonly #passed = new Set<Replica>();

  constructor(cluster: ObservedCluster<LogNode>) {
    this.#cluster = cluster;
    this.#settings = settingsOf(cluster);
  }

  eventually(): void {
    for (const node of this.#cluster.nodes) {
      let files: ReadonlyMap<string, number> | undefined;
      for (const replica of node.program?.replicas ?? []) {
        if (this.#passed.has(replica)) continue;
        files ??= node.files();
        const problem =
          this.#segmentProblem(replica) ??
          this.#fileProblem(replica, files) ??
          this.#cacheProblem(replica) ??
          syncProblem(replica, (file) => node.durableSize(file)) ??
          retentionProblem(replica) ??
          compactionProblem(replica);
        const message = `partition ${replica.state.partition} ${problem}`;
        if (problem === undefined) this.#passed.add(replica);
        else this.#cluster.fail({ invariant: 'storage-layout', message, nodes: [node.id] });
      }
    }
  }

  #segmentProblem({ log, state, leader, settings }: Replica): string | undefined {
    // Only a truncation, a compaction or an age limit makes a short segment.
    const isUndisturbed =
      this.#cluster.isFaultFree && state.epoch === 1 && !log.cleanTo && !settings.retentionMs;
    let end = log.start;
    for (const segment of log.segments) {
      const { number, base, index, dataBytes, cleanTo } = segment;
      if (base !== end || !segment.isWritten) return `has a gap before segment ${number}`;
      end = segment.end;
      if (cleanTo > end) return `has segment ${number} compacted beyond its end`;
      if (end > base && (index.find(base)?.offset !== base || index.find(Infinity)!.offset >= end))
        return `has an index that does not match segment ${number}`;
      if (isUndisturbed && end < log.end && dataBytes < settings.segmentBytes)
        return `has rolled segment ${number} at ${dataBytes} bytes`;
      // A follower appends several batches at once, and does not roll between them.
      const lastAt = index.find(end)?.position ?? 0;
      if (isUndisturbed && leader !== null && lastAt > settings.segmentBytes + MARK_BYTES)
        return `has not rolled segment ${number} in time`;
    }
    return end === log.end && end === log.synced ? undefined : `is not written up to its end ${log.end}`;
  }

  #fileProblem({ log, state }: Replica, files: ReadonlyMap<string, number>): string | undefined {
    const { isFaultFree } = this.#cluster;
    const name = `log-p${state.partition}`;
    const segments = [...log.segments];
    const expected = new Set<string>();
    for (const { number, headBytes, dataBytes, hasFooter } of segments) {
      const isActive = number === segments.at(-1)!.number;
      const file = numberedFile(name, number, isActive ? '.open' : '');
      expected.add(file);
      const footerBytes = (files.get(file) ?? -1) - headBytes - dataBytes;
      if (footerBytes < 0 || (isActive && footerBytes > 0)) return `has no file ${file} of the right size`;
      // A full disk can prevent a footer.
      if (!isActive && (!hasFooter || (isFaultFree && footerBytes === 0))) return `has no footer in ${file}`;
    }
    // One empty file records how far retention has come.
    const marker = [...files.keys()].find((file) => file.startsWith(`${name}-`) && file.endsWith('.dropped'));
    if (marker !== undefined && (files.get(marker) === 0 || !isFaultFree)) expected.add(marker);
    for (const file of files.keys()) {
      // An abandoned compaction leaves its temporary file until the next restart.
      if (file.startsWith(`${name}-`) && !expected.has(file) && !file.endsWith('.new'))
        return `has the obsolete file ${file}`;
    }
    return undefined;
  }

  #cacheProblem({ log, state }: Replica): string | undefined {
    const { chunks, bytes } = log.tail;
    const isUndisturbed = this.#cluster.isFaultFree && state.epoch === 1 && !log.cleanTo;
    const fits =
      log.start === 0 && log.end > 0 && log.end < SHORT_LOG && 2 * log.bytes < this.#settings.cacheBytes;
    if (isUndisturbed && fits && chunks[0]?.base !== 0) return 'has evicted batches from a cache with room';
    const held = chunks.reduce((sum, chunk) => sum + chunk.bytes, 0);
    if (held !== bytes || held > this.#settings.cacheBytes) return `caches ${held} bytes and counts ${bytes}`;
    const isContiguous = chunks.every((chunk, i) => chunk.end === (chunks[i + 1]?.base ?? log.end));
    return isContiguous ? undefined : 'has a gap in its cache';
  }
}

/** With background flushing too, a power failure of an idle broker loses nothing. */
function syncProblem(
  { log, state }: Replica,
  durableSize: (file: string) => number | null,
): string | undefined {
  const segments = [...log.segments];
  const unsynced = segments.find(({ number, headBytes, dataBytes }, i) => {
    const file = numberedFile(`log-p${state.partition}`, number, i === segments.length - 1 ? '.open' : '');
    return (durableSize(file) ?? 0) < headBytes + dataBytes;
  });
  return unsynced && `has not synced segment ${unsynced.number}`;
}

function compactionProblem({ log, isCompacted }: Replica): string | undefined {
  if (!isCompacted) return log.cleanTo > 0 ? 'is compacted against its cleanup policy' : undefined;
  const stable = log.producers.lastStable(log.end);
  let [clean, dirty] = [0, 0];
  for (const { end, cleanTo, dataBytes } of [...log.segments].slice(0, -1)) {
    if (cleanTo > 0) clean += dataBytes;
    else if (end <= stable) dirty += dataBytes;
  }
  return dirty > clean ? `has ${dirty} bytes to compact, and only ${clean} compacted` : undefined;
}
