/** `NodeExec` in the simulator. It must be called as the control program. */
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { NodeExec } from '../../core/node-exec.ts';
import { whyNoAddon } from '../../runtimes/native/tracer/addon.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { RunningCommand } from '../../runtimes/program-runtime.ts';
import { type Machine, Process } from '../../sim/process.ts';
import { commandResult, type OnOutputLine } from '../server/command-result.ts';
import type { ControlClock } from '../server/timeout.ts';
import { type CommandHost, Executions } from './compose/execution.ts';
import type { SimNode } from './node-set.ts';

export interface ExecParts {
  readonly control: NodeProgram;
  readonly clock: ControlClock;
  readonly servers: ReadonlyMap<NodeId, SimNode>;
  /** A container's files and mounts exist only while it runs. */
  readonly areContainers: boolean;
}

export function simNodeExec({ control, clock, servers, areContainers }: ExecParts): NodeExec {
  const { world } = control;
  const executions = new Executions(control);
  const run = async (node: NodeId, argv: readonly string[], stop: AbortSignal, onLine: OnOutputLine) => {
    const machine = world.machine(node);
    // The caller already counts the node as down.
    if (isDying(machine)) control.outside(() => world.kill(machine));
    const process = machine.process ?? (areContainers ? null : new Process(machine));
    let command: RunningCommand | undefined;
    const host: CommandHost = {
      machine,
      exec(own, words, io) {
        const obstacle = whyNoAddon();
        if (obstacle !== undefined)
          throw new BadInputError('not-simulated', `cannot run a command on node ${node}: ${obstacle}`);
        command = servers.get(node)!.exec(own, words, { ...io, exitsOnExecError: true });
        return command;
      },
    };
    const exitCode = await executions.run(host, { argv, stop, onLine }, process);
    if (process?.alive) control.outside(() => command?.kill?.());
    return exitCode;
  };
  return (node, argv, stop) => {
    const machine = world.machine(node);
    return commandResult({
      stop,
      clock,
      mustWait: () => machine.process?.paused === true && !isDying(machine),
      run: (onLine) => run(node, argv, stop, onLine),
    });
  };
}

/** A kill takes effect a moment after it is sent. */
function isDying({ process }: Machine): boolean {
  return process !== null && Number.isFinite(process.callsLeft);
}
