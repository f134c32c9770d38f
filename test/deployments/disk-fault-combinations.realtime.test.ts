/** Disk faults that overlap or follow each other, on a real ext4 image. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { NodeDisk } from '../../src/deployments/linux/agent/node-disk.ts';
import { wipeDirectory } from '../../src/deployments/linux/agent/own-files.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'faultline-disk-faults-'));
let obstacle = '';
const disk = await NodeDisk.make({ node: 'n1', directory, needs: ['disk.power-failure'] }).catch((error) => {
  if (error.code !== 'no-disk-image') throw error;
  obstacle = `: NOT TESTED, ${error.message}`;
  rmSync(directory, { recursive: true });
});
afterAll(async () => {
  await disk?.close();
  rmSync(directory, { recursive: true, force: true });
});

const syncDisk = () => execFileSync('sync', ['--file-system', disk.dataDirectory]);
const store = (name) => writeFileSync(path.join(disk.dataDirectory, name), name, { flush: true });
const files = () => readdirSync(disk.dataDirectory);
const mountOptions = () =>
  String(execFileSync('findmnt', ['-no', 'OPTIONS', '--target', disk.dataDirectory]));

describe.runIf(disk)(`a real disk${obstacle}`, () => {
  beforeEach(async () => {
    await disk.heal();
    wipeDirectory(disk.dataDirectory);
    syncDisk();
  });

  it('stays empty after a wipe and a power failure', async () => {
    store('old');
    wipeDirectory(disk.dataDirectory);
    await disk.cutPower(async () => {});
    expect(files()).toEqual([]);
  });

  it('keeps its free space after a heal and a power failure', async () => {
    await disk.fill();
    syncDisk();
    await disk.free();
    await disk.cutPower(async () => {});
    syncDisk();
    const { bavail, blocks } = statfsSync(disk.dataDirectory);
    expect(bavail / blocks).toBeGreaterThan(0.9);
  });

  it('stays slow throughout a repair that has nothing to restore', async () => {
    await disk.slow(50);
    const withoutStalls = vi.spyOn(disk, 'withoutStalls');
    onTestFinished(() => withoutStalls.mockRestore());
    expect(await disk.repair()).toEqual([]);
    expect(withoutStalls).not.toHaveBeenCalled();
  });

  it('loses a sync that ends after the power has failed', async () => {
    await disk.cutPower(async () => store('at-exit'));
    expect(files()).toEqual([]);
  });

  it('is copied again if a sync overlaps the copy that a power failure makes', async () => {
    const cut = disk.cutPower(async () => store('at-exit'));
    // The second write is certain to fall into a later tick of the kernel's clock.
    store('first');
    execFileSync('sleep', ['0.05']);
    store('second');
    await cut;
    expect(files()).toEqual(['at-exit', 'first', 'second']);
  });

  it('has no stalls during another fault, and is slow again afterwards', async () => {
    const stalls = 'min_batch_time=50000';
    await disk.slow(50);
    expect(await disk.withoutStalls(mountOptions)).not.toContain(stalls);
    expect(await disk.fill()).toBe('ENOSPC');
    await disk.free();
    await disk.cutPower(async () => {});
    expect(mountOptions()).toContain(stalls);
  });
});
