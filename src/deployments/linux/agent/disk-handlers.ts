/** The agent's handlers for disk faults. */
import type { NodeNetwork } from '../network/node-network.ts';
import type { NodeRunner } from '../node-runner.ts';
import type { Handlers } from '../protocol.ts';
import type { NodeDisk } from './node-disk.ts';

type DiskCalls = 'damage' | 'repair' | 'fill' | 'free' | 'slow' | 'unslow' | 'cutPower';

export interface NodeWithDisk {
  readonly runner: NodeRunner;
  readonly disk: NodeDisk;
  readonly network: NodeNetwork;
}

export function diskHandlers(node: () => NodeWithDisk): Pick<Handlers, DiskCalls> {
  return {
    damage: (damage) => {
      const { runner, disk } = node();
      return runner.whileDown((setUpFiles) => disk.corruption.damage(damage, setUpFiles));
    },
    repair: () => node().disk.repair(),
    fill: () => node().disk.fill(),
    free: async () => {
      await node().disk.free();
      return null;
    },
    slow: (stallMs) => node().disk.slow(stallMs),
    unslow: async () => {
      await node().disk.unslow();
      return null;
    },
    cutPower: async () => {
      const { runner, disk, network } = node();
      const { pid } = runner;
      await runner.pause();
      const isSilent = await network.powerOff();
      const lostBytes = await disk.cutPower(() => runner.kill());
      return { pid, lostBytes, isSilent };
    },
  };
}
