/** What the nemeses of a run, or of one of its rounds, are run with. */
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { TriggerSource } from '../core/faults/trigger.ts';
import type { History } from '../core/history/history.ts';
import type { NodeId } from '../core/node.ts';
import type { Scenario } from '../core/scenario.ts';
import { settingsInForce } from '../core/setting.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { isServer } from '../target/kinds.ts';
import { clientNodesOf } from '../target/server-target.ts';
import { Activity } from './adaptive/activity.ts';
import type { Parts } from './assemble.ts';
import { declaredOperations } from './declared-operations.ts';
import { optionsFor, parametersOf } from './resolve/fault-parameters.ts';
import { selectorsAmong } from './resolve/node-targets.ts';
import type { OptionsOf } from './scheduled-faults.ts';

export interface Injection {
  readonly nemeses: readonly Nemesis[];
  readonly optionsOf: OptionsOf;
  readonly triggers: TriggerSource | undefined;
  /** Set if the faults have a pace. */
  readonly activity: Activity | undefined;
  readonly isRealTime: boolean;
  /** Set if the nemeses must not keep the system down. */
  readonly service: Activity | undefined;
}

interface Observed {
  readonly history: History;
  readonly triggers?: TriggerSource | undefined;
  readonly activity?: Activity | undefined;
}

/** Returns a function for the whole scenario or one of its rounds. Its results share what outlasts a round. */
export function injections(
  whole: Scenario,
  parts: Parts,
  { history, triggers, activity }: Observed,
): (scenario: Scenario, nemeses: readonly Nemesis[]) => Injection {
  const { layout, capabilities } = parts;
  const target = parts.target.plugin;
  const hasLateDuplicates = target.kind === 'env' && capabilities.includes('net.late-duplicates');
  const settings = settingsInForce(target.settings, whole.settings);
  const lateDuplicatesMs = hasLateDuplicates ? (target.lateDuplicatesMs?.(settings) ?? 0) : 0;
  const declared = declaredOperations(target, layout);
  const faultyNodes = new Map(parts.nemeses.map((nemesis) => [nemesis, new Set<NodeId>()]));
  const isRealTime = parts.deployment.deterministic !== true;
  // A test command may run for long, which is no outage.
  const service =
    isRealTime && parts.workload.name !== TEST_COMMANDS
      ? (activity ?? new Activity(history, whole.clientNodes ?? parts.nodes, whole.concurrency))
      : undefined;
  return (scenario, nemeses) => {
    const optionsOf: OptionsOf = (nemesis, given) => ({
      intervalMs: scenario.nemesisIntervalS * 1000,
      targets: selectorsAmong(scenario.nemesisTargets, layout),
      parameters: parametersOf(
        nemesis,
        { ...optionsFor(nemesis.name, scenario.nemesisOptions), ...given },
        layout,
      ),
      capabilities,
      lateDuplicatesMs,
      faultyNodes: faultyNodes.get(nemesis)!,
      ...(isServer(target) && { clientNodes: clientNodesOf(target, scenario.nodes) }),
      ...(declared && { declared }),
    });
    const paced = scenario.pace === undefined ? undefined : activity;
    return {
      nemeses,
      optionsOf,
      triggers: scenario.triggers === undefined ? undefined : triggers,
      activity: paced,
      isRealTime,
      // A pace limits outages by itself.
      service: paced === undefined ? service : undefined,
    };
  };
}
