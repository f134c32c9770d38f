/** What a deployment needs to know of a scenario to start its cluster. */
import { bundleWhole } from '../catalog/module.ts';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import { RUNS_DIR } from '../core/runs-layout.ts';
import { loadMsOf, type Scenario, withFirstRecovery } from '../core/scenario.ts';
import { scenarioSettings } from '../core/setting.ts';
import type { ClusterSpec } from '../deployments/deployment.ts';
import type { LearnedResources } from '../target/resource-description.ts';
import type { Parts } from './assemble.ts';
import { preparedCapabilities, usedCapabilities } from './capabilities.ts';
import type { UserErrors } from './user-errors.ts';

/** Describes a cluster that nothing records. */
export function clusterSpec(scenario: Scenario, parts: Parts, userErrors: UserErrors): ClusterSpec {
  return {
    target: parts.target.plugin,
    targetPath: parts.target.file,
    bundle: bundleWhole,
    ...(parts.bug === null ? {} : { bug: parts.bug.plugin, bugPath: parts.bug.file }),
    settings: scenarioSettings(parts.target.plugin.settings, scenario.settings),
    workload: parts.workload.name,
    nodes: parts.nodes,
    ...(scenario.hosts === undefined ? {} : { hosts: scenario.hosts }),
    ...(scenario.kubernetes && { kubernetes: scenario.kubernetes }),
    concurrency: scenario.concurrency,
    keyCount: scenario.keyCount,
    resources: scenario.resources as LearnedResources | undefined,
    opTimeoutMs: scenario.opTimeoutS * 1000,
    effectsWaitS: scenario.effectsWaitS,
    startTimeoutS: scenario.startTimeoutS,
    testsFirstStart: scenario.testsFirstStart,
    nativeNodes: scenario.nativeFallbacks?.flatMap(({ nodes }) => nodes),
    seed: scenario.seed,
    forks: scenario.forks,
    whatIf: scenario.whatIf,
    invariants: scenario.invariants,
    needs: [...new Set([...usedCapabilities(parts), ...preparedCapabilities(scenario, parts)])],
    installation: scenario.nemesisOptions?.['upgrade.installation']?.toString(),
    hasSelectedNodes: parts.eligibleNodes !== null,
    selectedNodes: parts.eligibleNodes ?? undefined,
    loadMs: loadMsOf(withFirstRecovery(scenario)),
    runDir: '',
    runsDir: (parts.target.plugin as Partial<ResolvedTarget>).resolvedFrom ? RUNS_DIR : undefined,
    onLog() {},
    onUserError: (thrown) => userErrors.recordUncaught(thrown),
  };
}
