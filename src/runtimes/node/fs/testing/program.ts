/** A program on a simulated machine that has only `node:fs`, for tests that call it directly. */
import type fs from 'node:fs';
import { FaultlineError } from '../../../../core/errors.ts';
import type { NodeId } from '../../../../core/node.ts';
import { dataDirectory } from '../../../../sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../../../sim/kernel/kernel.ts';
import type { SimWorld } from '../../../../sim/world.ts';
import { REAL_DISK } from '../../../real-disk.ts';
import type { NodeHost } from '../../host.ts';
import { PollRace } from '../../poll-race.ts';
import { FS_MODULES } from '../modules.ts';

export interface Program {
  readonly fs: typeof fs;
  /** What it added to the trace. */
  readonly records: string[];
  readonly output: string[];
  blockedNs: number;
  openHandles: number;
}

const KERNELS = new WeakMap<SimWorld, Kernel>();

/** Starts a new incarnation of the node, which must be down. */
export function startProgram(world: SimWorld, node: NodeId, script = '/opt/app/main.js'): Program {
  const machine = world.machine(node);
  const process = world.spawn(machine);
  const kernel = KERNELS.get(world) ?? new Kernel(world, REAL_DISK);
  KERNELS.set(world, kernel);
  const wallMs = () => machine.clock.wallMs(world.nowNs);
  const task = kernel.spawn(
    process,
    {
      wallMs,
      onOutput: (stream, bytes) => void program.output.push(`${stream}: ${Buffer.from(bytes)}`),
      actionOf: () => undefined,
      onSignal() {},
    },
    dataDirectory(node),
  );
  task.record = (_, text) => void program.records.push(text);
  const modules: Record<string, unknown> = { process: { argv: ['node', script] } };
  const host: Partial<NodeHost> = {
    world,
    process,
    kernel,
    task,
    get isAlive() {
      return process.alive;
    },
    live: () => world.live(process),
    later: (delayNs, fn, caller) => world.callLater(process, delayNs, () => process.alive && fn(), caller),
    pollRace: new PollRace({} as NodeHost),
    block: (ns) => {
      program.blockedNs += ns;
    },
    handle: () => {
      program.openHandles++;
      return { isReferenced: true, ref() {}, unref() {}, close: () => void program.openHandles-- };
    },
    builtin: <T>(name: string) => modules[name] as T,
    cwd: () => dataDirectory(node),
    wallMs,
    unsupported: (api) => {
      throw new FaultlineError('unsupported', `${api} is not simulated`);
    },
  };
  modules.fs = FS_MODULES.fs!(host as NodeHost);
  const program: Program = {
    fs: modules.fs as typeof fs,
    records: [],
    output: [],
    blockedNs: 0,
    openHandles: 0,
  };
  return program;
}

/** Runs events, and the promise jobs after each, until `isDone` or until there are none. */
export async function runEvents(world: SimWorld, isDone = () => false): Promise<void> {
  do await new Promise(setImmediate);
  while (!isDone() && world.step());
}
