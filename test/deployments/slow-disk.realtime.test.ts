/** A slow disk delays the common ways of writing a log, on a real ext4 image. */
import { mkdtempSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { DiskImage } from '../../src/deployments/linux/agent/disk-image.ts';
import { SlowDisk } from '../../src/deployments/linux/agent/slow-disk.ts';

const STALL_MS = 400;
const STALLS_MIN = 3;
const PREALLOCATED_BYTES = 65_536;

const directory = mkdtempSync(path.join(tmpdir(), 'faultline-slow-disk-'));
let obstacle = '';
const image = await DiskImage.make('n1', directory).catch((error) => {
  if (error.code !== 'no-disk-image') throw error;
  obstacle = `: NOT TESTED, ${error.message}`;
  rmSync(directory, { recursive: true });
});
afterAll(async () => {
  await image?.remove();
  rmSync(directory, { recursive: true, force: true });
});

it.runIf(image).each([
  ['an append', PREALLOCATED_BYTES],
  ['an overwrite', 0],
])(`a slow disk delays %s with fdatasync${obstacle}`, async (name, firstPosition) => {
  const disk = new SlowDisk(image.mountPoint);
  const log = await open(path.join(image.mountPoint, name), 'w');
  onTestFinished(() => Promise.all([disk.end(), log.close()]));
  await log.write(Buffer.alloc(PREALLOCATED_BYTES));
  await log.sync();
  await disk.begin(STALL_MS);

  let position = firstPosition;
  let stallsInARow = 0;
  const writeOnce = async () => {
    const startMs = performance.now();
    await log.write('x', position++);
    await log.datasync();
    stallsInARow = performance.now() - startMs > STALL_MS / 4 ? stallsInARow + 1 : 0;
    return stallsInARow;
  };
  await expect.poll(writeOnce).toBe(STALLS_MIN);
});
