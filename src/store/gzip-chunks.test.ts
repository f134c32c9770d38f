import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { unpackedChunks } from './gzip-chunks.ts';

const text = Array.from({ length: 3000 }, (_, i) => createHash('sha1').update(`${i}`).digest('hex')).join(
  '\n',
);
const packed = gzipSync(text);
const unpack = (...chunks) => Buffer.concat([...unpackedChunks(chunks, 'h.gz')]).toString();

it('unpacks concatenated files, wherever the chunks end', () => {
  const both = Buffer.concat([packed, packed]);
  for (const at of [1, 5000, packed.length - 1, packed.length, packed.length + 1])
    expect(unpack(both.subarray(0, at), both.subarray(at)) === text + text, `cut at ${at}`).toBe(true);
});

it('ignores padding after the data', () => {
  expect(unpack(packed, Buffer.alloc(40_000)) === text).toBe(true);
});

it('rejects a further member whose first byte is zeroed', () => {
  const damaged = Buffer.concat([packed, Buffer.alloc(1), gzipSync('more').subarray(1)]);
  expect(() => unpack(damaged)).toThrow('more data after the end');
});

it('rejects a truncated file', () => {
  for (const length of [2, 5000, packed.length - 8, packed.length - 1])
    expect(() => unpack(packed.subarray(0, length))).toThrow('h.gz is a damaged gzip file: unexpected end');
});

it('rejects a wrong checksum', () => {
  const damaged = Buffer.from(packed);
  damaged[damaged.length - 6] ^= 1;
  expect(() => unpack(damaged)).toThrow('incorrect data check');
});
