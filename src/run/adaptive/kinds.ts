/** How the faults of a nemesis act on a system, by the first capability that it needs. */
import type { Capability } from '../../core/cluster.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';

function needsOneOf(...capabilities: readonly Capability[]): (nemesis: Nemesis) => boolean {
  return ({ needs }) => capabilities.includes(needs[0]!);
}

export const isPartition = needsOneOf('net.partition');
export const isCrash = needsOneOf('process.kill', 'disk.power-failure');
export const isCrashPoint = needsOneOf('disk.crash-point');
/** Returns true if the nemesis can cause a power failure, as the reboot after an I/O error does. */
export const mayCutPower = needsOneOf('disk.power-failure', 'disk.crash-point', 'disk.error');
/** A brief one holds a few messages back, and releases them after later ones. */
export const isDelay = needsOneOf('net.shape');
/** It may count the nodes that it has put into a state, however briefly, and leaves nothing behind. */
export const isPassing = needsOneOf('clock.skew', 'process.pause', 'disk.full', 'disk.slow');
/** It leaves the system running and widens its races, so it shows most beside an outage. */
export const isDistortion = needsOneOf('clock.skew', 'net.shape', 'disk.slow');
