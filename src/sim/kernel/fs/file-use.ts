/** Counts how each node uses its own disk, and the files that it shares with other nodes. */
import type { Machine } from '../../process.ts';
import { Claim } from './file-owners.ts';
import type { Volume } from './file-tree.ts';

export interface Counts {
  reads: number;
  writes: number;
  syncs: number;
  /** Mappings through which a program can change the file without any further call. */
  maps: number;
}

export interface MachineUse {
  readonly own: Counts;
  readonly shared: Counts;
  /** The shared file that it has read, synced or mapped last. */
  sharedPath: string | undefined;
}

export class FileUse {
  readonly machines = new Map<Machine, MachineUse>();

  add(machine: Machine, call: keyof Counts, file: { readonly volume: Volume; readonly path: string }): void {
    const isShared = file.volume.machine === null;
    // Without a claim, it is a real file that no node has changed, or a file in memory.
    if (isShared && !(file.volume instanceof Claim)) return;
    let use = this.machines.get(machine);
    if (use === undefined) {
      const none = (): Counts => ({ reads: 0, writes: 0, syncs: 0, maps: 0 });
      use = { own: none(), shared: none(), sharedPath: undefined };
      this.machines.set(machine, use);
    }
    (isShared ? use.shared : use.own)[call]++;
    if (isShared && call !== 'writes') use.sharedPath = file.path;
  }
}
