/** Collects the credentials of a target, which a run keeps out of its logs and messages. */
import { EnvironmentMask } from '../clients/environment-mask.ts';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import { serviceVariablesOf } from '../deployments/compose/stack.ts';
import { manifestsTarget } from '../deployments/kubernetes/manifests/application.ts';
import { describedClientOf } from '../target/described-client.ts';
import type { LoadedTarget } from '../target/kinds.ts';

export function maskOf(target: LoadedTarget, workload: string): EnvironmentMask {
  const descriptions = [
    (target as Partial<ResolvedTarget>).resolvedFrom,
    describedClientOf(target, workload)?.description,
  ];
  if (target.kind !== 'manifests')
    return new EnvironmentMask(descriptions, process.env, serviceVariablesOf(target));
  const { variables, secrets } = manifestsTarget(target).application.credentials;
  return new EnvironmentMask(descriptions, process.env, variables, secrets);
}
