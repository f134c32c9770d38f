/** Checks that the segments, files and cache of an idle partition log agree. */
import { assert } from '../../../../src/core/errors.ts';
import type { Machine } from '../../../../src/env/durable/testing/machine.ts';
import { numberedFile } from '../../../../src/index.ts';
import type { PartitionLog } from '../partition-log.ts';

export function checkLayout(log: PartitionLog, machine: Machine, cacheBytes: number): void {
  const files = machine.files();
  const segments = [...log.segments];
  let end = log.start;
  for (const segment of segments) {
    const { number, base, index, headBytes, dataBytes } = segment;
    assert(base === end && segment.isWritten, `there is a gap before segment ${number}`);
    end = segment.end;
    assert(end === base || index.find(base)?.offset === base, `segment ${number} has a wrong index`);
    const isActive = segment === segments.at(-1);
    const file = numberedFile('p0', number, isActive ? '.open' : '');
    const footerBytes = (files.get(file)?.length ?? -1) - headBytes - dataBytes;
    assert(isActive ? footerBytes === 0 : footerBytes >= 0, `${file} has the wrong size`);
    files.delete(file);
  }
  assert(end === log.end && end === log.synced, 'the log is not written up to its end');
  // An abandoned compaction leaves its temporary file until the next restart.
  const obsolete = [...files.keys()].filter((file) => !/\.(dropped|new)$/.test(file));
  assert(obsolete.length === 0, `there are obsolete files: ${obsolete}`);
  for (let offset = log.start; offset < end; offset++) {
    const cached = log.tail.read(offset, { bytesMax: 1 << 20, below: end });
    assert((cached?.length ?? 0) <= cacheBytes, 'the cache exceeds its size');
  }
}
