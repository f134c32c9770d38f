/** The options that name a Kubernetes cluster. The credentials stay in the kubeconfig. */
import { BadInputError } from '../../core/errors.ts';
import type { KubernetesAccess } from '../../core/kubernetes-access.ts';
import type { OptionSpecs, Options } from './option.ts';

export const KUBERNETES_OPTIONS = {
  context: { takes: 'NAME', doc: 'Context in your kubeconfig (required: the current context is never used)' },
  'agent-image': { takes: 'IMAGE', doc: "faultline's node image, in a registry that the cluster can read" },
  'namespace-labels': { list: true, takes: 'NAME=VALUE', doc: "More labels for the run's namespace" },
} as const satisfies OptionSpecs;

/** Undefined if no context was given. Throws `BadInputError`. */
export function kubernetesInput(options: Options): KubernetesAccess | undefined {
  const context = options.text('context');
  if (context === undefined) {
    const stray = Object.keys(KUBERNETES_OPTIONS).find((name) => options.has(name));
    if (stray === undefined) return undefined;
    const message = `--${stray}: name the cluster too, with --context NAME; the current context is never used`;
    throw new BadInputError('bad-option', message);
  }
  const agentImage = options.text('agent-image');
  const labels = Object.entries(options.pairs('namespace-labels') ?? {});
  const namespaceLabels = Object.fromEntries(labels.map(([name, value]) => [name, String(value)]));
  return { context, ...(agentImage && { agentImage }), ...(labels.length > 0 && { namespaceLabels }) };
}
