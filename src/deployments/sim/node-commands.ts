/**
 * Holds a simulated cluster in the state of one moment, to run a command there. The servers keep running,
 * because they must respond to the command. Nothing else that would change them does.
 */
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import {
  type CommandEnd,
  type NodeCommand,
  type NodeCommands,
  RUN_TAKEN_OVER,
} from '../../core/node-command.ts';
import { whyNoAddon } from '../../runtimes/native/tracer/addon.ts';
import { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { SimFaults } from './faults.ts';
import { ForegroundCommand } from './foreground-command.ts';
import type { SimSystem } from './system.ts';
import type { SimTime } from './time.ts';

export class SimNodeCommands implements NodeCommands {
  readonly obstacle: string | undefined = whyNoAddon();
  readonly #world: SimWorld;
  readonly #time: SimTime;
  readonly #system: SimSystem;
  readonly #faults: SimFaults;

  constructor(world: SimWorld, time: SimTime, system: SimSystem, faults: SimFaults) {
    this.#world = world;
    this.#time = time;
    this.#system = system;
    this.#faults = faults;
  }

  addTurnAt(timeNs: number): void {
    // No fault pauses or ends a process that its machine does not know of.
    const [client] = this.#world.clients;
    this.#world.callLater(new Process(client!), timeNs - this.#world.nowNs, () => {});
  }

  takeOver(command: NodeCommand, done: (end: CommandEnd) => void): void {
    this.#time.divert(async () => {
      this.#hold();
      done(await this.#run(command));
      throw new FaultlineError(RUN_TAKEN_OVER, 'a command has ended the run');
    });
  }

  #hold(): void {
    const world = this.#world;
    const { process, disk } = this.#faults;
    // Paused clients keep their connections, and so their transactions. The supervisor is paused with them.
    for (const client of world.clients) world.pause(client);
    // A kill that the history has recorded may take effect a moment later.
    for (const node of world.nodes) if (process.isDying(node)) process.end(node);
    disk.disarm(world.nodes);
    this.#system.stepWatcher?.stop();
    this.#system.stalls?.freeze();
  }

  #run(command: NodeCommand): Promise<CommandEnd> {
    const server = this.#system.serverOf?.(command.node);
    if (server === undefined)
      throw new BadInputError('bad-option', 'no node exists yet at this moment; choose a later one');
    const machine = this.#world.machine(command.node);
    const own = machine.process;
    const state = own === null ? 'down' : own.paused ? 'paused' : 'up';
    machine.power = 'on';
    command.streams.onStart(state);
    // Only as part of the node's own process does the command see the servers in /proc.
    const process = state === 'up' ? own! : new Process(machine);
    return new ForegroundCommand(command, this.#world, this.#time).run(server, process);
  }
}
