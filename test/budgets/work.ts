/**
 * Counts what a command simulates. The counts do not depend on the machine's speed, so a test can notice
 * that a command has begun to do more work, which a benchmark would lose in its noise.
 */
import { expect, vi } from 'vitest';
import { PassRecord } from '../../src/run/checked-clients.ts';
import { SimWorld } from '../../src/sim/world.ts';
import type { InProcessUser } from '../cli/in-process.ts';

export interface Work {
  /** Each seed, replay and trial boots the system once. */
  readonly boots: number;
  readonly events: number;
  /** Only native programs make system calls. */
  readonly systemCalls: number;
}

/**
 * Runs a command, and returns its JSON output. Each count must lie between half of its budget and the budget.
 * The lower bound notices a stale budget, and work that has moved to a process where it is not counted.
 */
export async function runWithin(user: InProcessUser, command: string, budget: Work) {
  // A world without clients prepares a disk or probes a program, and runs only if its result is not cached.
  const addClient = vi.spyOn(SimWorld.prototype, 'addClient');
  // The check of a client description may be one more boot, which the user's cache would sometimes save.
  const hasPassed = vi.spyOn(PassRecord.prototype, 'exists', 'get').mockReturnValue(false);
  try {
    const output = await user.runJson(command);
    const worlds = [...new Set(addClient.mock.contexts as SimWorld[])];
    const work: Work = {
      boots: worlds.length,
      events: worlds.reduce((sum, { eventCount }) => sum + eventCount, 0),
      systemCalls: worlds.reduce((sum, { callCount }) => sum + callCount, 0),
    };
    for (const [name, count] of Object.entries(work)) {
      const subject = `the ${name} of "${command}"`;
      expect.soft(count, `${subject} exceed the budget`).toBeLessThanOrEqual(budget[name]);
      expect.soft(count, `${subject} are far below the budget`).toBeGreaterThanOrEqual(budget[name] / 2);
    }
    return output;
  } finally {
    addClient.mockRestore();
    hasPassed.mockRestore();
  }
}
