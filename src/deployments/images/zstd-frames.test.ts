/** The boundaries of zstd frames are found without decompressing them. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { zstdFrames } from './zstd-frames.ts';

/** One raw block, whose content looks like the start of a frame. */
const RAW = '28b52ffd200421000028b52ffd';
/** A window, a run-length block, a raw block and a checksum. */
const MIXED = '28b52ffd0458520000610900006201020304';
const SKIPPABLE = '5e2a4d1802000000ffff';

async function split(hex: string, chunk = /.+/g): Promise<string[]> {
  const source = Readable.from(hex.match(chunk)!.map((each) => Buffer.from(each, 'hex')));
  const frames: string[] = [];
  for await (const frame of zstdFrames(source)) frames.push((await buffer(frame)).toString('hex'));
  return frames;
}

test.each([/../g, /.+/g])('frames are found in chunks that match %s', async (chunk) => {
  expect(await split(SKIPPABLE + MIXED + RAW + SKIPPABLE, chunk)).toEqual([MIXED, RAW]);
});

test('a truncated frame and trailing garbage are errors', async () => {
  await expect(split(MIXED.slice(0, -2))).rejects.toThrow('unexpected end');
  await expect(split(`${RAW}01020304`)).rejects.toThrow('a zstd frame is invalid');
});
