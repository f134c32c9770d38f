/** Counts where each machine's programs write and sync: on its own disk, or on the shared volume. */
import type { Machine } from '../../process.ts';
import type { Volume } from './file-tree.ts';

export interface Counts {
  writes: number;
  syncs: number;
}

export interface MachineUse {
  readonly own: Counts;
  readonly shared: Counts;
  /** The file of the shared volume that it has changed or synced last. */
  sharedPath: string | undefined;
}

/** These are in memory on a real machine too. */
const VOLATILE = /^\/(dev|proc|(var\/)?run)\//;

export class FileUse {
  readonly machines = new Map<Machine, MachineUse>();

  add(machine: Machine, call: keyof Counts, file: { readonly volume: Volume; readonly path: string }): void {
    const isShared = file.volume.machine === null;
    if (isShared && VOLATILE.test(file.path)) return;
    let use = this.machines.get(machine);
    if (use === undefined) {
      use = { own: { writes: 0, syncs: 0 }, shared: { writes: 0, syncs: 0 }, sharedPath: undefined };
      this.machines.set(machine, use);
    }
    (isShared ? use.shared : use.own)[call]++;
    if (isShared) use.sharedPath = file.path;
  }
}
