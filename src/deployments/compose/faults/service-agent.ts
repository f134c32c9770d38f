/** The agent that injects the disk and clock faults of one service. It sees only volumes of the run. */
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { serveAgent } from '../../linux/agent/agent-process.ts';
import { NodeDisk, needsOwnFileSystem } from '../../linux/agent/node-disk.ts';
import { wipeDirectory } from '../../linux/agent/own-files.ts';
import { runCommand } from '../../linux/agent/run-command.ts';
import type { Handlers } from '../../linux/protocol.ts';
import { AGENT_DIRECTORY, DEVICE_LINK, type ServiceAgentCalls } from './service-agent-protocol.ts';
import { WatchedClock } from './watched-clock.ts';

let disk: NodeDisk | undefined;
let clock: WatchedClock | undefined;
let volumes: string[] = [];

async function linkDevice(): Promise<void> {
  const device = await runCommand(['findmnt', '-n', '-o', 'SOURCE', dirname(disk!.dataDirectory)]);
  rmSync(DEVICE_LINK, { force: true });
  symlinkSync(device.trim(), DEVICE_LINK);
}

async function heal(): Promise<void> {
  clock?.reset();
  await disk?.heal();
}

const done = (work: Promise<unknown>): Promise<null> => work.then(() => null);

const handlers: Handlers<ServiceAgentCalls> = {
  async prepare({ node, needs, volumeCount }) {
    if (needs.includes('clock.skew')) clock = await WatchedClock.make(node);
    if (volumeCount === 0) return null;
    disk = await NodeDisk.make({ node, needs, directory: AGENT_DIRECTORY, holdsVolumes: true });
    volumes = Array.from({ length: volumeCount }, (_, i) => join(disk!.dataDirectory, String(i)));
    for (const volume of volumes) mkdirSync(volume, { recursive: true });
    if (needsOwnFileSystem(needs)) await linkDevice();
    return null;
  },
  sync: () => done(disk!.sync()),
  watchFiles: () => done(disk!.corruption.watch.start()),
  damage: (request) => disk!.withoutStalls(() => disk!.corruption.damage(request)),
  repair: () => disk!.repair(),
  wipe: () => disk!.withoutStalls(() => volumes.reduce((count, volume) => count + wipeDirectory(volume), 0)),
  fill: () => disk!.fill(),
  free: () => done(disk!.free()),
  slow: (stallMs) => disk!.slow(stallMs),
  unslow: () => done(disk!.unslow()),
  suspendStalls: () => done(disk!.suspendStalls()),
  resumeStalls: () => done(disk!.resumeStalls()),
  async cutPower() {
    const lostBytes = await disk!.cutPower(async () => {});
    await linkDevice();
    return lostBytes;
  },
  onStart() {
    clock?.onStart();
    return null;
  },
  changeClock: (change) => clock!.change(change),
  resetClock: () => clock!.reset(),
  isPreloaded: () => clock!.isPreloaded,
  heal: () => done(heal()),
};

serveAgent({ handlers, heal, close: heal });
