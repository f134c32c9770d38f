/** The disk models allow every state that a power failure leaves on a real ext4 image. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SECTOR_BYTES } from '../../../src/core/faults/corruption/sectors.ts';
import { DiskImage } from '../../../src/deployments/linux/agent/disk-image.ts';
import { drawConditions } from '../../../src/sim/conditions.ts';
import { sectorsOf } from '../../../src/sim/crash-states.ts';
import { scaled } from '../../tiers.ts';
import { CAN_RUN_GUESTS, inWorld, Scratch, withGuests } from '../native/guest.ts';
import { LINUX_CALLS, programOf } from './programs.ts';

/** Each of these has left a state that an earlier model did not allow. */
const TELLING_SEEDS = [68, 132, 202, 525, 648, 896, 1031, 1278];
/**
 * A write leaves the inode clean unless the timestamps have advanced. The real image is in memory, where a
 * whole program can run within one tick, so the simulated syncs must take no time either.
 */
const conditions = { ...drawConditions(1), syncBaseMs: 0, syncMeanMs: 1e-6, tailRatio: 0 };
const SEEDS = new Set([
  ...TELLING_SEEDS,
  ...Array(Number(process.env.FAULTLINE_DISK_PROGRAMS ?? scaled(12, 200))).keys(),
]);
const scratch = new Scratch();
/** In memory, because a mount would wait half a second for the host's disk. */
const directory = CAN_RUN_GUESTS ? mkdtempSync('/dev/shm/faultline-ext4-') : undefined;
afterAll(() => {
  scratch.remove();
  if (directory !== undefined) rmSync(directory, { recursive: true });
});

let obstacle = '';
const image = !CAN_RUN_GUESTS
  ? undefined
  : await DiskImage.make('n1', directory).catch((error) => {
      if (error.code !== 'no-disk-image') throw error;
      obstacle = `: NOT TESTED, ${error.message}`;
    });
let interpreter = '';

async function filesAfterPowerFailure(words) {
  const cwd = mkdtempSync(path.join(image.mountPoint, 'program-'));
  execFileSync(interpreter, words, { cwd });
  await image.cutPower(async () => {});
  return new Map(readdirSync(cwd).map((name) => [name, readFileSync(path.join(cwd, name))]));
}

function canLeave(inode, content) {
  const states = inode.crashStates();
  const hasSector = (state, start) => {
    const sector = content.subarray(start, start + SECTOR_BYTES);
    return states.contents(state, start).some((each) => sector.equals(each.subarray(0, sector.length)));
  };
  return [...states.sizes()].some(
    (state) =>
      state.size === content.length && sectorsOf(0, state.size).every((start) => hasSector(state, start)),
  );
}

/** Tries each prefix of the journal. */
function isAllowed(disk, words, files) {
  return inWorld({ disk, conditions }, (guests) => {
    expect(guests.run([interpreter, ...words])).toMatchObject({ stderr: '', exit: { code: 0 } });
    const { storage } = guests.world.machine('n1');
    const { durable } = storage.root;
    const matches = () =>
      durable.size === files.size &&
      [...files].every(([name, content]) => durable.has(name) && canLeave(durable.get(name), content));
    while (!matches()) {
      if (storage.nameChangeCount === 0) return false;
      storage.namesSynced(1);
    }
    return true;
  });
}

/** As `3x100 0x20`. */
function runsOf(content) {
  return Array.from(
    content.toString('latin1').matchAll(/(.)\1*/gs),
    ([run]) => `${run.charCodeAt(0)}x${run.length}`,
  ).join(' ');
}

function wordsOf({ setUp, calls }) {
  return [...setUp, ['syncfs', '.'], ...calls].map((call) => call.join(' '));
}

describe.runIf(image !== undefined)(withGuests(`a power failure on ext4${obstacle}`), () => {
  beforeAll(() => {
    interpreter = scratch.compile('calls', readFileSync(new URL('calls.c', import.meta.url), 'utf8'));
  });
  afterAll(() => image.remove());

  it(`leaves a state that both models allow, in ${SEEDS.size} programs`, async () => {
    const rejected = [];
    for (const seed of SEEDS) {
      const words = wordsOf(programOf(seed, LINUX_CALLS));
      const files = await filesAfterPowerFailure(words);
      const disks = ['ext4', 'posix'].filter((disk) => !isAllowed(disk, words, files));
      const state = [...files].map(([name, content]) => `${name}: ${runsOf(content)}`);
      if (disks.length > 0)
        rejected.push(`seed ${seed} on ${disks}: ${words.join('; ')} => ${state.join(', ')}`);
    }
    expect(rejected).toEqual([]);
  }, 1_800_000);
});
