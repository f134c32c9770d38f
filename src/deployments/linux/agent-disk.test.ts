import { expect, it, vi } from 'vitest';
import { AgentDiskFaults } from './agent-disk.ts';

function nodeWithFaults() {
  const node = {
    agent: { call: vi.fn(async (_, stallMs) => ({ usualSyncMs: 1, syncMs: stallMs })) },
    pause: vi.fn(),
    cutPower: async () => ({ pid: 1, lostBytes: 0, isSilent: true }),
  };
  return { node, faults: new AgentDiskFaults(new Map([['n1', node]])) };
}

it('limits a stall to what ext4 can hold, and counts the limited stall as an effect', async () => {
  const { node, faults } = nodeWithFaults();
  expect((await faults.slow(['n1'], 60_000)).count).toBe(1);
  expect(node.agent.call).toHaveBeenCalledWith('slow', 4000);
});

it('pauses a node before a power failure, unless its disk is slow', async () => {
  const { node, faults } = nodeWithFaults();
  await faults.slow(['n1'], 500);
  await faults.cutPower(['n1']);
  expect(node.pause).not.toHaveBeenCalled();
  await faults.unslow(['n1']);
  await faults.cutPower(['n1']);
  expect(node.pause).toHaveBeenCalledOnce();
});
