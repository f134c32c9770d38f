/** A simulated world with third-party servers and one client machine, under fixed conditions. */
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../../src/deployments/linux/paths.ts';
import { ENVIRONMENT } from '../../../src/deployments/sim/server.ts';
import { SimTime } from '../../../src/deployments/sim/time.ts';
import { NativeRuntime } from '../../../src/runtimes/native/runtime.ts';
import { NodeRuntime } from '../../../src/runtimes/node/runtime.ts';
import type { Launcher, ProgramExit } from '../../../src/runtimes/program-runtime.ts';
import { REAL_DISK } from '../../../src/runtimes/real-disk.ts';
import { drawConditions } from '../../../src/sim/conditions.ts';
import { dataDirectory } from '../../../src/sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../../src/sim/kernel/kernel.ts';
import { SimWorld } from '../../../src/sim/world.ts';
import type { ClientArguments } from './client.ts';

const CLIENT = fileURLToPath(new URL('./client.js', import.meta.url));
const CONDITIONS = {
  ...drawConditions(1),
  ...{ netBaseMs: 0.2, netMeanMs: 0.3, syncBaseMs: 0.3, syncMeanMs: 1, tailRatio: 0, tailMs: 0 },
  ...{ driftRatioMax: 0, clockOffsetMsMax: 10 },
};

export interface Job {
  output: string;
  exit?: ProgramExit;
}

export class Cluster {
  readonly world: SimWorld;
  readonly #kernel: Kernel;
  readonly #native: NativeRuntime;
  readonly #node: NodeRuntime;
  readonly #time: SimTime;

  constructor(nodes: readonly string[]) {
    this.world = new SimWorld({ seed: 1, nodes, conditions: CONDITIONS });
    this.#kernel = new Kernel(this.world, REAL_DISK);
    this.#native = new NativeRuntime(this.#kernel);
    this.#node = new NodeRuntime(this.#kernel);
    this.#time = new SimTime(this.world, this.#node.turns);
    for (const node of nodes) this.world.machine(node).storage!.isJournaled = true;
    this.world.addMachine('client', 'client', null);
  }

  start(node: string, words: readonly string[]): Job {
    return this.#start(this.#native, node, words, dataDirectory(node));
  }

  /** Returns the number of operations that succeeded. */
  async runClient(...args: ClientArguments): Promise<number> {
    return Number(await this.finish(this.#start(this.#node, 'client', ['node', CLIENT, ...args], '/tmp')));
  }

  async finish(job: Job): Promise<string> {
    await this.#time.runUntil(() => job.exit !== undefined);
    if (job.exit!.code !== 0) throw new Error(`${JSON.stringify(job.exit)}: ${job.output}`);
    return job.output;
  }

  async sleep(seconds: number): Promise<void> {
    let isOver = false;
    this.world.wakeAt(this.world.nowNs + seconds * 1e9, () => (isOver = true));
    await this.#time.runUntil(() => isOver);
  }

  close(): void {
    this.#kernel.close();
  }

  #start(launcher: Launcher, node: string, words: readonly string[], cwd: string): Job {
    const machine = this.world.machine(node);
    const job: Job = { output: '' };
    const log = (text: string): void => {
      job.output += text;
    };
    launcher.run(machine.process ?? this.world.spawn(machine), words, {
      ...{ environment: ENVIRONMENT, cwd, projects: [ROOT], onStdout: log, onStderr: log },
      onExit: (exit) => (job.exit = exit),
    });
    return job;
  }
}
