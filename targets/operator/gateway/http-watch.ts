/** An HTTP watch: streams one JSON line per event until it times out or the client disconnects. */
import type { Env, HttpResponse } from '../../../src/index.ts';
import type { ApiClient } from '../api/client.ts';
import type { KubeObject } from '../api/objects.ts';
import { type ApiResponse, isRejected, type Rejection } from '../api/requests.ts';
import type { Resource } from '../api/resources.ts';
import { statusOf } from './statuses.ts';

const WATCH_S = 1800;

export interface HttpWatchOptions {
  readonly api: ApiClient;
  readonly env: Pick<Env<never>, 'monotonic'>;
  readonly resource: Resource;
  readonly response: HttpResponse;
  matches(object: KubeObject): boolean;
  format(object: KubeObject): object;
}

export class HttpWatch {
  readonly #options: HttpWatchOptions;
  #untilMs = 0;
  #wantsBookmarks = false;

  constructor(options: HttpWatchOptions) {
    this.#options = options;
  }

  start({
    resourceVersion = '0',
    timeoutSeconds,
    allowWatchBookmarks,
  }: Readonly<Record<string, string>>): void {
    const { api, env, resource, response } = this.#options;
    this.#wantsBookmarks = allowWatchBookmarks === 'true';
    this.#untilMs = env.monotonic() + 1000 * Number(timeoutSeconds ?? WATCH_S);
    response.begin(200, { 'content-type': 'application/json' });
    if (Number(resourceVersion) > 0) this.#watch(Number(resourceVersion));
    // Without a resource version, the watch starts with an ADDED event for each existing object.
    else
      api.query({ kind: 'list', kinds: [resource.kind] }, (result) => {
        if (result.kind !== 'objects') this.#fail(result);
        else {
          for (const object of result.objects) this.#emit('ADDED', object);
          this.#watch(result.revision);
        }
      });
  }

  #watch(from: number): void {
    const { api, env, resource, response } = this.#options;
    if (!response.isOpen) return;
    if (env.monotonic() >= this.#untilMs) response.end();
    else
      api.query({ kind: 'watch', kinds: [resource.kind], from }, (result) => this.#onResponse(result, from));
  }

  #onResponse(result: ApiResponse, from: number): void {
    if (result.kind === 'events') {
      for (const { type, object } of result.events) this.#emit(type, object);
      if (result.events.length === 0 && result.next > from) this.#bookmark(result.next);
      this.#watch(result.next);
    } else if (isRejected(result, 'Expired')) this.#fail(result);
    else this.#watch(from);
  }

  #fail(result: ApiResponse): void {
    this.#write({ type: 'ERROR', object: statusOf(result as Rejection) });
    this.#options.response.end();
  }

  /**
   * A bookmark says that there were no events up to this revision, so the client can resume there without a
   * 410.
   */
  #bookmark(revision: number): void {
    const { kind, groupVersion: apiVersion } = this.#options.resource;
    const object = { kind, apiVersion, metadata: { resourceVersion: String(revision) } };
    if (this.#wantsBookmarks) this.#write({ type: 'BOOKMARK', object });
  }

  #emit(type: string, object: KubeObject): void {
    const { matches, format } = this.#options;
    if (matches(object)) this.#write({ type, object: format(object) });
  }

  #write(event: object): void {
    if (this.#options.response.isOpen) this.#options.response.write(`${JSON.stringify(event)}\n`);
  }
}
