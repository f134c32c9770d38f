/** Chooses the clients of the workload `test-commands`: the commands of one template, or else probes. */
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { traitsOf } from '../../../target/kinds.ts';
import { serverTarget } from '../../../target/server-target.ts';
import type { ClusterSpec } from '../../deployment.ts';
import type { ProbedService } from '../health.ts';
import { CommandRunner, type CommandRunnerOptions, selectTemplate } from './command-runner.ts';
import type { FoundCommand } from './find-commands.ts';
import { ServiceProber } from './service-prober.ts';

export type CommandClients = CommandRunner | ServiceProber;

interface Parts extends Pick<CommandRunnerOptions, 'containers' | 'clock' | 'onLog'> {
  readonly services: ReadonlyMap<NodeId, ProbedService>;
}

export function commandClients(
  { target, seed, settings, loadMs = 0, onNote }: ClusterSpec,
  found: readonly FoundCommand[],
  { services, ...parts }: Parts,
): CommandClients {
  if (found.length === 0 && settings.template === '') {
    const { noun } = traitsOf(target);
    onNote?.(`no ${noun} has test commands, so only exits, health checks, ports and assertions are checked`);
    return new ServiceProber(services, serverTarget(target).readyTimeoutS);
  }
  const commands = selectTemplate(found, String(settings.template), seed);
  return new CommandRunner({ ...parts, commands, seed, loadMs });
}

/** Services with test commands get no faults, unless the user has selected the nodes. */
export function sparedOf(
  spec: ClusterSpec,
  nodes: readonly unknown[],
  found: readonly FoundCommand[],
): Set<NodeId> {
  const spared = new Set(spec.hasSelectedNodes ? [] : found.map(({ service }) => service));
  if (spec.needs.length === 0 || spared.size < nodes.length) return spared;
  const { noun } = traitsOf(spec.target);
  throw new BadInputError(
    'bad-option',
    `every ${noun} contains test commands, and such ${noun}s get no faults by default; ` +
      `name the ones to inject faults into with --nemesis-targets (${[...spared].join(', ')})`,
  );
}
