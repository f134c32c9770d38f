/**
 * The `Api` for any Kubernetes, using the official client. There is no fencing: if an operator is paused
 * between checking its lease and sending a write, only the write's uid or resource version precondition can
 * stop it.
 */
import {
  ApiException,
  CoreV1Api,
  CustomObjectsApi,
  KubeConfig,
  KubernetesObjectApi,
  PatchStrategy,
  setHeaderOptions,
  Watch,
} from '@kubernetes/client-node';
import { BadInputError, messageOf } from '../../../src/index.ts';
import { type KubeObject, type NewObject, type Ref, revisionOf } from '../api/objects.ts';
import {
  type Api,
  type ApiResponse,
  type Change,
  type OnResponse,
  type Query,
  type Reason,
  rejection,
  type WatchEvent,
} from '../api/requests.ts';
import { BUILT_IN, type Resource, resourceOf } from '../api/resources.ts';
import { type Condition, DATABASE_LABEL, GROUP, KIND } from '../databases.ts';
import { DEFINITIONS } from '../definitions.ts';

const CALL_MS = 10_000;
const WATCH_S = 8;
const BY_CODE: Readonly<Record<number, Reason>> = {
  404: 'NotFound',
  409: 'Conflict',
  410: 'Expired',
  429: 'TooManyRequests',
};

/** Loads the given kubeconfig, or else kubectl's default or the in-cluster config. Throws `BadInputError`. */
export function kubeconfigOf(file?: string): KubeConfig {
  const config = new KubeConfig();
  try {
    if (file === undefined) config.loadFromDefault();
    else config.loadFromFile(file);
    if (config.getCurrentCluster() === null) throw new Error('its current context names no cluster');
    return config;
  } catch (error) {
    const why = messageOf(error).split('\n')[0];
    throw new BadInputError(
      'bad-kubeconfig',
      `the kubeconfig ${file ?? 'of this user'} cannot be used (${why}); name another with --kubeconfig`,
    );
  }
}

export class KubernetesApi implements Api {
  readonly namespace: string;
  readonly #config: KubeConfig;
  readonly #objects: KubernetesObjectApi;
  readonly #enter: (fn: () => void) => void;

  /** Uses the namespace of the current context. `enter` runs the callbacks. */
  constructor(config: KubeConfig, enter: (fn: () => void) => void) {
    this.namespace = config.getContextObject(config.currentContext)?.namespace ?? 'default';
    this.#config = config;
    this.#objects = KubernetesObjectApi.makeApiClient(config);
    this.#enter = enter;
  }

  /** Throws `BadInputError` if the operator cannot work with this cluster. */
  async check(): Promise<void> {
    const result = await new Promise<ApiResponse>((resolve) =>
      this.query({ kind: 'list', kinds: [KIND.cluster] }, resolve),
    );
    if (result.kind !== 'rejection') return;
    const advice =
      result.reason === 'Lost'
        ? 'check that the kubeconfig names a running cluster'
        : 'apply the manifests in docker/kubernetes/operator first';
    const { server } = this.#config.getCurrentCluster()!;
    throw new BadInputError(
      'no-kubernetes',
      `the API server at ${server} lists no databases (${result.message}); ${advice}`,
    );
  }

  query(query: Query, done: OnResponse): void {
    this.#complete(this.#query(query), done);
  }

  change(change: Change, done: OnResponse): void {
    this.#complete(this.#write(change).then(objectResponse), done);
  }

  /** Patches one pod condition, leaving the kubelet's conditions intact. */
  report(name: string, condition: Condition, done: OnResponse): void {
    const patch = { name, namespace: this.namespace, body: { status: { conditions: [condition] } } };
    const type = setHeaderOptions('Content-Type', PatchStrategy.StrategicMergePatch);
    this.#complete(
      this.#config.makeApiClient(CoreV1Api).patchNamespacedPodStatus(patch, type).then(objectResponse),
      done,
    );
  }

  #complete(call: Promise<ApiResponse>, done: OnResponse): void {
    let timer: NodeJS.Timeout;
    const late = new Promise<ApiResponse>((resolve) => {
      timer = setTimeout(resolve, CALL_MS, rejection('Lost', `no response within ${CALL_MS / 1000} s`));
    });
    void Promise.race([call.catch(rejectionOf), late]).then((result) => {
      clearTimeout(timer);
      this.#enter(() => done(result));
    });
  }

  async #query(query: Query): Promise<ApiResponse> {
    if (query.kind === 'get') return objectResponse(await this.#objects.read(headOf(query.ref)));
    if (query.kind === 'trail' || query.kinds.length !== 1)
      return rejection('Invalid', 'only the bundled API server supports this query');
    const resource = resourceFor(query.kinds[0]!);
    if (query.kind === 'watch') return this.#watch(resource, query.from);
    const { groupVersion: apiVersion, kind } = resource;
    const [_, labels] = [undefined, labelsFor(resource)];
    const { items, metadata } = await this.#objects.list(
      apiVersion,
      kind,
      this.namespace,
      _,
      _,
      _,
      _,
      labels,
    );
    const objects = items.map((item) => ({ ...plain(item), apiVersion, kind }));
    return { kind: 'objects', objects, revision: Number(metadata?.resourceVersion) };
  }

  /** Watches until the first events arrive. */
  #watch(resource: Resource, from: number): Promise<ApiResponse> {
    const { groupVersion, plural } = resource;
    const path = `/${groupVersion === 'v1' ? 'api' : 'apis'}/${groupVersion}/namespaces/${this.namespace}/${plural}`;
    const query = {
      resourceVersion: from,
      timeoutSeconds: WATCH_S,
      allowWatchBookmarks: true,
      labelSelector: labelsFor(resource),
    };
    return new Promise((resolve, reject) => {
      const events: WatchEvent[] = [];
      let next = from;
      const end = (error?: unknown) => {
        if (error) reject(error);
        else resolve({ kind: 'events', events: [...events], next });
        void watching.then((watch) => watch.abort());
      };
      const take = (type: string, object: KubeObject & { code: number }) => {
        if (type === 'ERROR') return end(new ApiException(object.code, '', JSON.stringify(object), {}));
        next = revisionOf(object);
        if (type !== 'BOOKMARK' && events.push({ type, object } as WatchEvent) === 1) setImmediate(end);
      };
      const watching = new Watch(this.#config).watch(path, query, take, end);
      watching.catch(reject);
    });
  }

  async #write(change: Change): Promise<object> {
    if (change.kind === 'create') return this.#objects.create(change.object as object);
    if (change.kind === 'replace')
      return change.part === 'spec'
        ? this.#objects.replace(change.object as object)
        : this.#replaceStatus(change.object);
    const head = headOf(change.ref);
    const [_, deleteOptions] = [undefined, { preconditions: { uid: change.uid } }];
    const body = { ...head, apiVersion: 'policy/v1', kind: 'Eviction', deleteOptions };
    if (change.kind === 'delete') await this.#objects.delete(head, _, _, _, _, _, deleteOptions);
    else await this.#config.makeApiClient(CoreV1Api).createNamespacedPodEviction({ ...head.metadata, body });
    return head;
  }

  #replaceStatus(body: NewObject): Promise<object> {
    const { groupVersion, plural } = resourceFor(body.kind);
    const [group = '', version = ''] = groupVersion.split('/');
    const request = { group, version, plural, namespace: this.namespace, name: body.metadata.name, body };
    return this.#config.makeApiClient(CustomObjectsApi).replaceNamespacedCustomObjectStatus(request);
  }
}

function resourceFor(kind: string): Resource {
  return [...BUILT_IN, ...DEFINITIONS.map(resourceOf)].find((each) => each.kind === kind)!;
}

/** The label selector that excludes unrelated objects, such as other pods and secrets. */
function labelsFor({ groupVersion, kind }: Resource): string | undefined {
  return groupVersion === GROUP || kind === KIND.lease ? undefined : DATABASE_LABEL;
}

function headOf({ kind, name, namespace }: Ref) {
  return { apiVersion: resourceFor(kind).groupVersion, kind, metadata: { name, namespace } };
}

/** The client deserializes responses into class instances and dates. In requests it accepts date strings. */
function plain(object: object): KubeObject {
  return JSON.parse(JSON.stringify(object));
}

function objectResponse(object: object): ApiResponse {
  return { kind: 'object', object: plain(object) };
}

/** Only an HTTP status below 500 is a definite failure. */
function rejectionOf(error: unknown): ApiResponse {
  if (!(error instanceof ApiException) || error.code >= 500)
    return rejection('Lost', messageOf(error).split('\n')[0]!);
  const quoted = /"message":("(?:[^"\\]|\\.)*")/.exec(String(error.body))?.[1];
  return rejection(
    BY_CODE[error.code] ?? 'Invalid',
    quoted === undefined ? `status ${error.code}` : JSON.parse(quoted),
  );
}
