/** Pods of the node image. Their main process only waits, and faultline runs its programs with exec. */
import { setTimeout as sleep } from 'node:timers/promises';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { AgentStreams } from '../linux/machine.ts';
import { startLimitS } from '../linux/start-timeout.ts';
import type { PodProcess } from './api.ts';
import type { RunNamespace } from './namespace.ts';
import type { Container, KubeObject, Pod } from './objects.ts';
import { Obstacles } from './obstacles.ts';

/** The name of faultline's container, in its own pods and in those of a user's manifests. */
export const AGENT_CONTAINER = 'faultline';
/** The label of faultline's own pods. */
export const OWN_POD_LABEL = 'faultline.part';
/** A first start includes pulling the image. */
const START_TIMEOUT_S = 180;
const POLL_MS = 50;
/** `sleep` as process 1 would ignore SIGTERM. */
const IDLE = ['sh', '-c', 'trap "exit 0" TERM; sleep infinity & wait'];

/** A container that waits until its pod is deleted. */
export function idleContainer(spec: BackendSpec, securityContext: object): Container {
  return {
    name: AGENT_CONTAINER,
    image: spec.kubernetes!.agentImage!,
    imagePullPolicy: 'IfNotPresent',
    command: IDLE,
    securityContext: { allowPrivilegeEscalation: false, ...securityContext },
  };
}

/** `part` says what the pod is for, and `more` has further fields of its specification. */
export function ownPod(name: string, part: string, container: Container, more: object = {}): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { [OWN_POD_LABEL]: part } },
    spec: {
      containers: [container],
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      // The pod's infrastructure container then reaps the processes that have lost their parent.
      shareProcessNamespace: true,
      ...more,
    },
  };
}

/** Resolves to the pods once all of them run. Throws `BadInputError` if the cluster cannot run one. */
export async function startOwnPods(
  namespace: RunNamespace,
  spec: BackendSpec,
  objects: readonly KubeObject[],
): Promise<Pod[]> {
  const created = await Promise.all(objects.map((object) => namespace.create<Pod>(object)));
  const obstacles = new Obstacles(spec.kubernetes!.agentImage!, spec.startTimeoutS);
  const timeoutS = startLimitS(spec, START_TIMEOUT_S);
  const endMs = performance.now() + 1000 * timeoutS;
  for (;;) {
    const { all } = namespace.pods;
    const pods = created.map((own) => all.find(({ metadata }) => metadata.uid === own.metadata.uid) ?? own);
    const waiting = pods.filter(({ status }) => status?.phase !== 'Running' || status.podIP === undefined);
    if (waiting.length === 0) return pods;
    if (spec.signal?.aborted)
      throw new FaultlineError('interrupted', 'the run was interrupted before the pods were ready');
    obstacles.check(waiting);
    const ended = waiting.find(({ status }) => status?.phase === 'Failed' || status?.phase === 'Succeeded');
    if (ended !== undefined) throw endedError(ended);
    if (performance.now() > endMs) {
      obstacles.checkAtTimeout(waiting, await namespace.events());
      const message = `the pod ${waiting[0]!.metadata.name} was not running after ${timeoutS} s (--start-timeout)`;
      throw new FaultlineError('start-timeout', message);
    }
    await sleep(POLL_MS, undefined, { signal: namespace.signal });
  }
}

function endedError({ metadata, status }: Pod): FaultlineError {
  const { terminated } = status?.containerStatuses?.[0]?.state ?? {};
  const reason = status?.message ?? terminated?.message ?? `exit code ${terminated?.exitCode}`;
  const advice = "check that --agent-image is faultline's node image, built for the cluster's processors";
  return new BadInputError(
    'pod-not-started',
    `the pod ${metadata.name} ended at once (${reason}); ${advice}`,
  );
}

/** Starts one of faultline's programs in the pod's agent container. `file` is its path in the image. */
export async function startInPod(namespace: RunNamespace, pod: string, file: string): Promise<AgentStreams> {
  const command = ['node', file];
  return streamsOf(await namespace.exec({ pod, container: AGENT_CONTAINER, command, hasInput: true }));
}

function streamsOf({ input, output, errors, ended }: PodProcess): AgentStreams {
  return { input, output, errors, ended: ended.then(({ how }) => how) };
}
