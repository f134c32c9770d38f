/**
 * Adds faultline's sidecar to a pod. It is a native sidecar, so the kubelet starts it before the pod's own
 * containers and stops it after them, and nothing has to be installed in the cluster.
 */
import { BadInputError } from '../../../core/errors.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import { assertionEnvironment } from '../../linux/assertion-files.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { STOP_FAULTS } from '../../project/quiet-periods.ts';
import { MAIN_OUTPUT } from '../../project/sidecar/assertion-output.ts';
import type { Container, PodSpec, PodTemplate } from '../objects.ts';
import { AGENT_CONTAINER, idleContainer } from '../own-pods.ts';
import { POD_CAPABILITIES } from '../pods/permissions.ts';
import { OUTPUT_DIRECTORY, READY_FILE, SHARED_DIRECTORY, STOP_SIGNAL } from './protocol.ts';

const VOLUME = 'faultline-shared';
const MOUNT = { name: VOLUME, mountPath: SHARED_DIRECTORY };
const ENVIRONMENT: Readonly<Record<string, string>> = {
  ...assertionEnvironment(OUTPUT_DIRECTORY, MAIN_OUTPUT),
  ANTITHESIS_STOP_FAULTS: `${OUTPUT_DIRECTORY}/${STOP_FAULTS}`,
};
/**
 * The sidecar gets the first of these that the cluster admits. An explicit limit keeps the default of a
 * LimitRange from starving the agent, but only the defaults are certain to be within that range.
 */
export const RESOURCE_CHOICES: readonly object[] = [
  { requests: { cpu: '10m', memory: '64Mi' }, limits: { memory: '256Mi' } },
  { requests: { memory: '64Mi' }, limits: { memory: '256Mi' } },
  { limits: { memory: '256Mi' } },
  {},
];

/** What a sidecar needs in order to run in the namespace. */
export interface SidecarSettings {
  readonly imagePullSecrets: readonly object[];
  readonly sidecarResources: object;
}

/** The agent dies with the main process, which therefore waits until the agent has sent its last report. */
const ON_TERM =
  `read agent < ${READY_FILE} && kill -${STOP_SIGNAL} $agent && ` +
  'while kill -0 $agent; do sleep 0.05; done; exit 0';
const MAIN = ['sh', '-c', `trap '{ ${ON_TERM}; } 2>/dev/null' TERM; while :; do sleep infinity & wait; done`];

/** The probe waits for the file, so that the containers start without waiting for the next period. */
const STARTUP_PROBE = {
  exec: { command: ['sh', '-c', `until [ -s ${READY_FILE} ]; do sleep 0.05; done`] },
  periodSeconds: 1,
  timeoutSeconds: 30,
  failureThreshold: 100_000,
};

/** To read assertion files of any owner. */
const OUTPUT_CAPABILITIES = ['DAC_OVERRIDE'];
const PROCESS_CAPABILITIES = ['KILL'];
/** To read /proc/PID/root and /proc/PID/environ. */
const COMMAND_CAPABILITIES = ['SYS_PTRACE'];
const NETWORK_CAPABILITIES = ['NET_ADMIN', 'NET_RAW'];

export function filtersPackets(needs: BackendSpec['needs']): boolean {
  return needs.some((need) => need.startsWith('net.'));
}

/**
 * Other workloads look for test commands only to spare their pods. That is not worth a capability that the
 * Pod Security level `baseline` forbids, unless the network faults need more than that level anyway.
 */
export function findsCommands({ workload, needs }: Pick<BackendSpec, 'workload' | 'needs'>): boolean {
  return workload === TEST_COMMANDS || filtersPackets(needs);
}

/**
 * Whether the agent must see the processes of the other containers. Faults of whole pods do not need that,
 * and their outcome depends on the program being process 1, which ignores a SIGTERM that it does not handle.
 */
export function sharesProcesses(spec: Pick<BackendSpec, 'workload' | 'needs'>): boolean {
  return findsCommands(spec) || spec.needs.some((need) => !POD_CAPABILITIES.includes(need));
}

/** For the pods of nodes. Throws `BadInputError` if the pod uses one of the sidecar's names. */
export function withSidecar(template: PodTemplate, spec: BackendSpec, isFenced = false): PodTemplate {
  const capabilities = [
    ...PROCESS_CAPABILITIES,
    ...(findsCommands(spec) ? COMMAND_CAPABILITIES : []),
    ...(isFenced || filtersPackets(spec.needs) ? NETWORK_CAPABILITIES : []),
  ];
  const pod = injected(template.spec, spec, capabilities);
  return { ...template, spec: sharesProcesses(spec) ? { ...pod, shareProcessNamespace: true } : pod };
}

/** The template must have the sidecar. */
export function withSidecarResources(template: PodTemplate, resources: object): PodTemplate {
  const [sidecar, ...others] = template.spec.initContainers!;
  return { ...template, spec: { ...template.spec, initContainers: [{ ...sidecar!, resources }, ...others] } };
}

/** For the pods of Jobs, whose sidecar injects no faults. It ends when their containers do. */
export function withAssertionOutput(template: PodTemplate, spec: BackendSpec, isFenced = false): PodTemplate {
  return { ...template, spec: injected(template.spec, spec, isFenced ? NETWORK_CAPABILITIES : []) };
}

/** For the pods that the application creates, whose sidecar only fences them. */
export function fenceSidecar(spec: BackendSpec): Container {
  return sidecarContainer(spec, NETWORK_CAPABILITIES);
}

function sidecarContainer(spec: BackendSpec, capabilities: readonly string[]): Container {
  const securityContext = {
    runAsUser: 0,
    runAsGroup: 0,
    runAsNonRoot: false,
    capabilities: { drop: ['ALL'], add: [...OUTPUT_CAPABILITIES, ...capabilities] },
  };
  return {
    ...idleContainer(spec, securityContext),
    command: MAIN,
    restartPolicy: 'Always',
    startupProbe: STARTUP_PROBE,
  };
}

function injected(pod: PodSpec, spec: BackendSpec, capabilities: readonly string[]): PodSpec {
  const volumes = listIn<{ name: string }>(pod.volumes);
  if (volumes.some(({ name }) => name === VOLUME)) throw clash(`a volume is named "${VOLUME}"`);
  const sidecar = { ...sidecarContainer(spec, capabilities), volumeMounts: [MOUNT] };
  return {
    ...pod,
    initContainers: [sidecar, ...(pod.initContainers ?? []).map(withOutput)],
    containers: pod.containers.map(withOutput),
    volumes: [...volumes, { name: VOLUME, emptyDir: {} }],
  };
}

function withOutput(container: Container): Container {
  if (container.name === AGENT_CONTAINER) throw clash(`a container is named "${AGENT_CONTAINER}"`);
  const mounts = listIn<{ mountPath?: string }>(container.volumeMounts);
  const inside = mounts.find(({ mountPath }) => `${mountPath}/`.startsWith(`${SHARED_DIRECTORY}/`));
  if (inside !== undefined)
    throw clash(`the container "${container.name}" mounts a volume at ${inside.mountPath}`);
  const others = listIn<{ name: string }>(container.env).filter(
    ({ name }) => !Object.hasOwn(ENVIRONMENT, name),
  );
  // A variable can refer only to earlier ones.
  const env = [...Object.entries(ENVIRONMENT).map(([name, value]) => ({ name, value })), ...others];
  return { ...container, env, volumeMounts: [...mounts, MOUNT] };
}

function listIn<T>(field: unknown): readonly T[] {
  return (field ?? []) as readonly T[];
}

function clash(what: string): BadInputError {
  const message = `${what}, but faultline needs that name for the sidecar of each pod; rename it`;
  return new BadInputError('name-clash', message);
}
