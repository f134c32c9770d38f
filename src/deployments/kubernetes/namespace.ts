/**
 * The namespace that a run creates, and outside which it changes nothing. Removing it removes the run's pods,
 * and their faults with them.
 */
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import type { KubernetesAccess } from '../../core/kubernetes-access.ts';
import { CONTROL_LABEL, labelsOf, RUN_LABEL } from '../docker/labels.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { startLimitS } from '../linux/start-timeout.ts';
import { poll } from '../server/readiness.ts';
import { REAL_CLOCK } from '../server/timeout.ts';
import { asRejection } from './admission.ts';
import { type ExecRequest, KubeApi, type PodProcess } from './api.ts';
import { Heartbeat } from './heartbeat.ts';
import type { KubeEvent, KubeObject, ObjectList } from './objects.ts';
import { checkPermissions, type Permission, RUN_PERMISSIONS } from './permissions.ts';
import { PodWatch } from './pod-watch.ts';
import { NAMESPACES, namespaceOf, removeNamespace } from './removal.ts';
import { type Kind, pathIn } from './resources.ts';

export class RunNamespace {
  readonly name: string;
  readonly api: KubeApi;
  readonly pods: PodWatch;
  readonly #spec: BackendSpec;
  readonly #run: string;
  readonly #cleanup: CleanupRegistry;
  readonly #heartbeat: Heartbeat;
  readonly #closing = new AbortController();

  private constructor(spec: BackendSpec, api: KubeApi, cleanup: CleanupRegistry) {
    this.#spec = spec;
    this.#run = runOf(spec);
    this.#cleanup = cleanup;
    this.name = namespaceOf(this.#run);
    this.api = api;
    this.pods = new PodWatch(api, this.name, { signal: this.signal, onFailure: spec.events.onFailure });
    this.#heartbeat = new Heartbeat(api, this.name);
  }

  /** `permissions`: those that the run needs besides `RUN_PERMISSIONS`. Throws `BadInputError`. */
  static async create(spec: BackendSpec, permissions: readonly Permission[] = []): Promise<RunNamespace> {
    const access = spec.kubernetes!;
    spec.onPhase?.(`connecting to the context "${access.context}"`);
    const api = await KubeApi.of(access.context);
    await checkPermissions(api, namespaceOf(runOf(spec)), [...RUN_PERMISSIONS, ...permissions]);
    const namespace = new RunNamespace(spec, api, await CleanupRegistry.start(spec.runDir));
    try {
      await namespace.#open(access);
      return namespace;
    } catch (error) {
      await namespace.remove();
      throw error;
    }
  }

  async #open({ context, namespaceLabels }: KubernetesAccess): Promise<void> {
    const run = this.#run;
    this.#cleanup.willMake({ kind: 'kubernetes-namespace', context, run });
    const metadata = {
      name: this.name,
      labels: { ...namespaceLabels, [RUN_LABEL]: run },
      annotations: { [CONTROL_LABEL]: labelsOf(run, this.#spec.runDir)[CONTROL_LABEL] },
    };
    await this.api.create(NAMESPACES, { apiVersion: 'v1', kind: 'Namespace', metadata }).catch((error) => {
      throw asRejection(error, `the namespace ${this.name}`);
    });
    this.#spec.onNote?.(`the run's namespace is ${this.name}, in the context "${context}"`);
    await Promise.all([this.#heartbeat.start(), this.pods.start(), this.#untilUsable()]);
  }

  /** Pods are rejected until a controller has given the namespace its default service account. */
  async #untilUsable(): Promise<void> {
    const path = this.path('ServiceAccount', 'default');
    const problem = await poll({
      check: async () => ((await this.api.find(path)) === undefined ? 'has no service account' : undefined),
      silence: 'cannot be read',
      timeoutS: startLimitS(this.#spec),
      clock: REAL_CLOCK,
      isAbandoned: () => this.signal.aborted,
    });
    if (problem === undefined) return;
    const message = `the namespace ${this.name} ${problem}; check that the cluster's controller manager runs`;
    throw new BadInputError('no-kubernetes', message);
  }

  /** The signal is aborted when the removal begins. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  path(kind: Kind, name?: string): string {
    return pathIn(this.name, kind, name);
  }

  /**
   * Throws `BadInputError` if the cluster rejects the object. `isDryRun` only asks whether it would, and
   * `what` names the object in that error. `hasAgent` is false if it has only the user's containers.
   */
  create<T>(object: KubeObject, { isDryRun = false, what = '', hasAgent = true } = {}): Promise<T> {
    const { kind, metadata } = object;
    const path = `${this.path(kind as Kind)}?fieldValidation=Strict${isDryRun ? '&dryRun=All' : ''}`;
    const own = { ...object, metadata: { ...metadata, namespace: this.name } };
    return this.api.create<T>(path, own).catch((error: unknown) => {
      throw asRejection(error, what || `the ${kind} "${metadata.name}"`, hasAgent);
    });
  }

  exec(request: Omit<ExecRequest, 'namespace'>): Promise<PodProcess> {
    return this.api.exec({ ...request, namespace: this.name });
  }

  /** What the controllers and the kubelet have reported. */
  async events(): Promise<readonly KubeEvent[]> {
    return (await this.api.get<ObjectList<KubeEvent>>(this.path('Event'))).items;
  }

  /** Does not wait for Kubernetes to finish the deletion. If the deletion fails, the watchdog tries again. */
  async remove(): Promise<void> {
    if (this.signal.aborted) return;
    this.#closing.abort();
    this.#heartbeat.stop();
    try {
      await removeNamespace(this.api, this.#run);
      await this.#cleanup.close();
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const advice = `run "faultline heal --context ${this.api.context}"`;
      this.#spec.onNote?.(`the namespace ${this.name} could not be removed (${messageOf(error)}); ${advice}`);
      await this.#cleanup.abandon();
    }
  }
}

function runOf({ token }: BackendSpec): string {
  return token.slice(0, 8);
}
