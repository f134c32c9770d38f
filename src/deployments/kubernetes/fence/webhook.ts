/**
 * Adds the agent to the pods that the application creates itself, as an operator does. Only an admission
 * webhook can change such a pod before it starts. The webhook's configuration is cluster-scoped, but it
 * selects only the run's namespace, which also owns it, so Kubernetes deletes the two together.
 */
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { inImage } from '../../docker/image.ts';
import { AgentClient } from '../../linux/agent-client.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { poll } from '../../server/readiness.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import { grantsWrite } from '../manifests/grants.ts';
import type { RunNamespace } from '../namespace.ts';
import type { Container, KubeObject, Pod } from '../objects.ts';
import { AGENT_CONTAINER, idleContainer, ownPod, startInPod } from '../own-pods.ts';
import { checkPermissions, type Permission } from '../permissions.ts';
import { RELAY_POD, relayPod } from '../relay.ts';
import { NAMESPACES } from '../removal.ts';
import { fenceSidecar, type SidecarSettings } from '../sidecars/injection.ts';

/** The name of pods that are submitted only as a dry run. */
export const PROBE_POD = 'faultline-probe';
const PROGRAM = inImage(new URL('./webhook-process.ts', import.meta.url));
const SERVICE = 'faultline-webhook';
/** The kubelet's port, which firewalls between the API server and the machines leave open. */
const PORT = 10250;
const GROUP = 'admissionregistration.k8s.io';
const RESOURCE = 'mutatingwebhookconfigurations';
const CONFIGURATIONS = `/apis/${GROUP}/v1/${RESOURCE}`;
const START_TIMEOUT_S = 30;
const POD_RESOURCE = /^(pods|deployments|(replica|stateful|daemon)sets|(cron)?jobs|replicationcontrollers)$/;
/** In CEL. The pods of the manifests already have the agent, so they do not depend on the webhook. */
const CONDITIONS = {
  'lacks-agent': `!has(object.spec.initContainers) || object.spec.initContainers.all(c, c.name != '${AGENT_CONTAINER}')`,
  'has-own-network': '!has(object.spec.hostNetwork) || !object.spec.hostNetwork',
};

export const WEBHOOK_PERMISSIONS: readonly Permission[] = ['create', 'delete'].map((verb) => ({
  verb,
  group: GROUP,
  resource: RESOURCE,
}));

export interface WebhookSetup {
  readonly host: string;
  readonly port: number;
  readonly sidecar: Container;
  readonly imagePullSecrets: readonly object[];
}

export interface WebhookCalls {
  /** Returns the server's certificate, in PEM format. */
  listen(setup: WebhookSetup): string;
}

export function mayCreatePods(objects: readonly KubeObject[]): boolean {
  return grantsWrite(objects, /^create$/, POD_RESOURCE);
}

/** Resolves once a new pod gets the agent. The server runs in the relay's pod until the run ends. */
export async function startWebhook(
  namespace: RunNamespace,
  spec: BackendSpec,
  { imagePullSecrets, sidecarResources }: SidecarSettings,
): Promise<void> {
  const { api, name, signal } = namespace;
  await checkPermissions(api, '', WEBHOOK_PERMISSIONS);
  const server = new AgentClient<WebhookCalls>(
    'the webhook',
    await startInPod(namespace, RELAY_POD, PROGRAM),
    {
      onLog: () => {},
      onLost: spec.events.onFailure,
    },
  );
  signal.addEventListener('abort', () => void server.close());
  const sidecar = { ...fenceSidecar(spec), resources: sidecarResources };
  const setup = { host: `${SERVICE}.${name}.svc`, port: PORT, sidecar, imagePullSecrets };
  const certificate = await server.call('listen', setup);
  await namespace.create({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: SERVICE },
    spec: { selector: relayPod(spec).metadata.labels, ports: [{ port: 443, targetPort: PORT }] },
  });
  await api.create(CONFIGURATIONS, configuration(await api.get(`${NAMESPACES}/${name}`), certificate));
  const problem = await poll({
    check: () => injectionProblem(namespace, spec),
    silence: 'the API server did not respond',
    timeoutS: START_TIMEOUT_S,
    clock: REAL_CLOCK,
    isAbandoned: () => signal.aborted,
  });
  if (problem !== undefined) {
    await api.delete(`${CONFIGURATIONS}/${name}`);
    throw new FaultlineError('no-webhook', `the webhook that adds the agent does not work: ${problem}`);
  }
  spec.onNote?.(
    `the MutatingWebhookConfiguration ${name} adds the agent to pods that the application creates`,
  );
}

function injectionProblem(namespace: RunNamespace, spec: BackendSpec): Promise<string | undefined> {
  const pod = ownPod(PROBE_POD, 'probe', { ...idleContainer(spec, {}), name: 'probe' });
  const hasAgent = ({ spec: { initContainers = [] } }: Pod): boolean =>
    initContainers.some(({ name }) => name === AGENT_CONTAINER);
  return namespace
    .create<Pod>(pod, { isDryRun: true })
    .then((created) => (hasAgent(created) ? undefined : 'the API server does not call it'), messageOf);
}

function configuration({ metadata: { name, uid } }: KubeObject, certificate: string): object {
  return {
    apiVersion: `${GROUP}/v1`,
    kind: 'MutatingWebhookConfiguration',
    metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Namespace', name, uid }] },
    webhooks: [
      {
        name: 'fence.faultline.invalid',
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
        matchConditions: Object.entries(CONDITIONS).map(([key, expression]) => ({ name: key, expression })),
        clientConfig: { service: { namespace: name, name: SERVICE }, caBundle: btoa(certificate) },
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Fail',
      },
    ],
  };
}
