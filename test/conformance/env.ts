/**
 * The `Env` conformance suite, shared by the simulated and the real environment. `env-sim.test.ts` and
 * `env-real.realtime.test.ts` call `conformance` with their own world.
 *
 * To add an environment, implement `ConformanceWorld` (see env/world.ts): start, kill and restart
 * nodes whose programs run in the test's process, partition links, and advance time.
 */
import { afterEach, describe } from 'vitest';
import { diskTests } from './env/disk.ts';
import { incarnationTests } from './env/incarnations.ts';
import { logTests } from './env/logs.ts';
import { messageTests } from './env/messages.ts';
import { partitionTests } from './env/partitions.ts';
import { timerTests } from './env/timers.ts';
import { type ConformanceWorld, type MakeWorld, NODES, program, type Stage } from './env/world.ts';

export type { ConformanceWorld, MakeWorld, TestFactory } from './env/world.ts';

export function conformance(name: string, makeWorld: MakeWorld): void {
  let world: ConformanceWorld | undefined;

  const stage: Stage = {
    async start(programs) {
      world = await makeWorld(NODES);
      for (const [node, factory] of Object.entries(programs)) await world.spawn(node, factory!);
      return world;
    },
    async onNode(use, holds) {
      const made = await stage.start({ n1: (env) => program({ onStart: () => use(env) }) });
      await made.runUntil(holds);
    },
  };

  afterEach(async () => {
    await world?.close();
    world = undefined;
  });

  describe(`${name}: messages`, () => messageTests(stage));
  describe(`${name}: timers and clocks`, () => timerTests(stage));
  describe(`${name}: incarnations`, () => incarnationTests(stage));
  describe(`${name}: partitions`, () => partitionTests(stage));
  describe(`${name}: disk`, () => diskTests(stage));
  describe(`${name}: events of the log`, () => logTests(stage));
}
