/** Replays a run to a moment, and runs a command on one of its nodes there. */
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import {
  type CommandEnd,
  type NodeCommand,
  type NodeCommands,
  RUN_TAKEN_OVER,
} from '../../core/node-command.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunOutcome, RunRequest } from '../../run.ts';
import { hooksFor, type Moment } from './moment.ts';

export type Replayer = (hooks: Omit<RunRequest, 'scenario'>) => Promise<RunOutcome>;

/** Throws unless the cluster that has these `commands` can run one. */
export function checkCommands(commands: NodeCommands | undefined, { target }: Scenario): void {
  if (commands === undefined) {
    const message =
      `--exec needs a target of servers, and the nodes of ${target} run no commands; ` +
      'use --disk DIR for their files';
    throw new BadInputError('bad-option', message);
  }
  if (commands.obstacle !== undefined)
    throw new BadInputError('bad-option', `${commands.obstacle}, so --exec cannot run a command`);
}

export async function execAt(moment: Moment, command: NodeCommand, replay: Replayer): Promise<CommandEnd> {
  let end: CommandEnd | undefined;
  const load = new AbortController();
  const { finish: _, ...hooks } = hooksFor(moment, {
    onMoment({ commands }) {
      commands!.takeOver(command, (given) => {
        end = given;
      });
      load.abort();
    },
    onTurn() {},
  });
  const onCluster: RunRequest['onCluster'] = (cluster) => {
    hooks.onCluster!(cluster);
    if (moment.kind === 'time') cluster.inspection!.commands!.addTurnAt(moment.timeNs);
  };
  try {
    await replay({
      ...hooks,
      onCluster,
      observers: { ...hooks.observers, needsCommands: true },
      signal: load.signal,
    });
  } catch (error) {
    if (!(error instanceof FaultlineError && error.code === RUN_TAKEN_OVER)) throw error;
  }
  if (end !== undefined) return end;
  const message = `the run ends with ${moment.description}; choose an earlier moment with --at or --op`;
  throw new BadInputError('bad-option', message);
}
