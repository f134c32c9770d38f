/** How the faults of a nemesis act on a system, by the kind that it declares. */
import { DISK_FAULT_KINDS, type FaultKind, faultTraits } from '../../core/faults/fault-kind.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';

/** The search schedules a nemesis as a whole, so its first fault stands for the others. */
export function nemesisKind({ faults, needs }: Nemesis): FaultKind | undefined {
  return faultTraits({ ...faults[0], needs }).kind;
}

export function ofKind(...kinds: readonly FaultKind[]): (nemesis: Nemesis) => boolean {
  return (nemesis) => kinds.includes(nemesisKind(nemesis)!);
}

export const isPartition = ofKind('partition');
export const isCrash = ofKind('kill', 'power');
export const isCrashPoint = ofKind('crash-point');
export const hitsDisks = ofKind(...DISK_FAULT_KINDS);
/** Returns true if the nemesis can cause a power failure, as the reboot after an I/O error does. */
export const mayCutPower = ofKind('power', 'crash-point', 'disk-error', 'stall');
/** A brief one holds a few messages back, and releases them after later ones. */
export const isDelay = ofKind('packet');
/** It may count the nodes that it has put into a state, however briefly, and leaves nothing behind. */
export const isPassing = ofKind('clock', 'pause', 'disk-full', 'disk-slow');
/** It leaves the system running and widens its races, so it shows most beside an outage. */
export const isDistortion = ofKind('clock', 'packet', 'disk-slow');
