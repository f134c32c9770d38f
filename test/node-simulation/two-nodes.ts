/** Two simulated machines that run Node programs until the end of the current test. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { simConnectionFaults, simDnsFaults } from '../../src/deployments/sim/faults/connection-faults.ts';
import { simFaults } from '../../src/deployments/sim/faults.ts';
import { SimTime } from '../../src/deployments/sim/time.ts';
import { seedDataDirectory } from '../../src/runtimes/data-directory.ts';
import { NodeRuntime } from '../../src/runtimes/node/runtime.ts';
import type { ProgramExit } from '../../src/runtimes/program-runtime.ts';
import { REAL_DISK } from '../../src/runtimes/real-disk.ts';
import { dataDirectory } from '../../src/sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../src/sim/kernel/kernel.ts';
import { SimWorld } from '../../src/sim/world.ts';

const PRELUDE = `
  import dgram from 'node:dgram'; import dns from 'node:dns/promises'; import http from 'node:http';
  import net from 'node:net'; import { once } from 'node:events';
  const { log } = console;
  const codeOf = (error) => error.cause?.code ?? error.code;
  const failure = async (emitter) => (await once(emitter, 'error'))[0].code;
  const seconds = () => Math.round(performance.now() / 1000);`;

export class TwoNodes {
  readonly recorded: string[] = [];
  readonly output: string[] = [];
  readonly exits: ProgramExit[] = [];
  readonly world = new SimWorld({
    seed: 1,
    nodes: ['n1', 'n2'],
    onNodeEvent: (event) => event.kind === 'network' && this.recorded.push(`${event.node} ${event.text}`),
  });
  readonly faults = simFaults(this.world, { boot: () => {}, hasExited: () => false });
  readonly #runtime = new NodeRuntime(new Kernel(this.world, REAL_DISK));
  readonly containers = this.#runtime.kernel.containers;
  readonly network = this.#runtime.kernel.network;
  readonly connections = simConnectionFaults(
    this.world,
    this.#runtime.kernel.network,
    this.world.machine('n1'),
  );
  readonly dns = simDnsFaults(this.world, this.#runtime.kernel.network);
  readonly #time = new SimTime(this.world, this.#runtime.turns);
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'faultline-network-'));
  #scripts = 0;

  constructor() {
    for (const node of this.world.nodes) seedDataDirectory(this.world.machine(node));
    onTestFinished(() => {
      this.#runtime.kernel.close();
      rmSync(this.#directory, { recursive: true });
    });
  }

  /** Starts a program and runs it for a second. */
  async start(node: string, code: string): Promise<WeakRef<object>> {
    const script = path.join(this.#directory, `program-${this.#scripts++}.mjs`);
    writeFileSync(script, `${PRELUDE}\n${code}`);
    const print = (text: string) => void this.output.push(text.trimEnd());
    const program = this.#runtime.start(this.world.spawn(this.world.machine(node)), {
      command: { script, args: [], execArgv: [], preload: [] },
      environment: {},
      cwd: dataDirectory(node),
      onStdout: print,
      onStderr: print,
      onExit: (exit) => void this.exits.push(exit),
    });
    await this.run(1);
    return new WeakRef(program);
  }

  async run(seconds: number): Promise<void> {
    let isOver = false;
    this.world.wakeAt(this.world.nowNs + seconds * 1e9, () => {
      isOver = true;
    });
    await this.#time.runUntil(() => isOver);
  }

  kill(node: string): void {
    this.world.kill(this.world.machine(node));
  }
}
