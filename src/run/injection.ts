/** What the nemeses of a run, or of one of its rounds, are run with. */
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { TriggerSource } from '../core/faults/trigger.ts';
import type { NodeId } from '../core/node.ts';
import type { Scenario } from '../core/scenario.ts';
import { settingsInForce } from '../core/setting.ts';
import { isServer } from '../target/kinds.ts';
import { clientNodesOf } from '../target/server-target.ts';
import type { Activity } from './adaptive/activity.ts';
import type { Parts } from './assemble.ts';
import { declaredOperations } from './declared-operations.ts';
import type { FaultPacing } from './fault-pacing.ts';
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
  readonly pacing: FaultPacing | undefined;
}

interface Observed {
  readonly pacing?: FaultPacing | undefined;
  readonly triggers?: TriggerSource | undefined;
  readonly activity?: Activity | undefined;
}

/** The returned function takes the scenario or one of its rounds. Its results share the run's state. */
export function injections(
  whole: Scenario,
  parts: Parts,
  { pacing, triggers, activity }: Observed,
): (scenario: Scenario, nemeses: readonly Nemesis[]) => Injection {
  const { layout, capabilities } = parts;
  const target = parts.target.plugin;
  const hasLateDuplicates = target.kind === 'env' && capabilities.includes('net.late-duplicates');
  const settings = settingsInForce(target.settings, whole.settings);
  const lateDuplicatesMs = hasLateDuplicates ? (target.lateDuplicatesMs?.(settings) ?? 0) : 0;
  const declared = declaredOperations(target, layout);
  const faultyNodes = new Map(parts.nemeses.map((nemesis) => [nemesis, new Set<NodeId>()]));
  const isRealTime = parts.deployment.deterministic !== true;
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
      pacing,
    };
  };
}
