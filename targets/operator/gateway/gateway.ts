/** The Kubernetes HTTP API. Translates requests from `kubectl` and other clients into API server calls. */
import {
  type Env,
  type Gateway,
  type HttpRequest,
  type HttpResponse,
  messageOf,
  type NodeId,
} from '../../../src/index.ts';
import { type ApiClient, apiClientOf } from '../api/client.ts';
import type { KubeObject, NewObject, Ref } from '../api/objects.ts';
import { type ApiResponse, type Change, parsedObject, rejection } from '../api/requests.ts';
import { BUILT_IN, type Resource, resourceOf } from '../api/resources.ts';
import { KIND } from '../databases.ts';
import type { Message } from '../messages.ts';
import { discovered, emptySchemas } from './discovery.ts';
import { HttpWatch } from './http-watch.ts';
import { applyJsonPatch, applyMergePatch } from './patches.ts';
import { type Route, routeOf } from './routes.ts';
import { scaleOf, withScale } from './scale.ts';
import { fieldOf, selectorOf } from './selectors.ts';
import { codeOf, statusOf } from './statuses.ts';
import { tableOf } from './tables.ts';

const JSON_TYPE = { 'content-type': 'application/json' } as const;
/** Clients decode the body as the type that they requested. */
const SCHEMA_TYPE = { 'content-type': 'application/octet-stream' } as const;

type Respond = (result: ApiResponse, status?: number) => void;

interface RequestContext {
  readonly request: HttpRequest;
  readonly route: Route;
  readonly ref: Ref;
  readonly response: HttpResponse;
  readonly respond: Respond;
}

export class KubeGateway implements Gateway<Message> {
  readonly #api: ApiClient;
  readonly #env: Env<Message>;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#api = apiClientOf(env, node);
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'api' && message.message.kind === 'result')
      this.#api.onResponse(message.message.id, message.message.result);
  }

  onRequest(request: HttpRequest, response: HttpResponse): void {
    if (!request.path.startsWith('/apis') || routeOf(request.path, BUILT_IN) !== undefined)
      this.#route(request, response, BUILT_IN);
    else
      this.#api.query({ kind: 'list', kinds: [KIND.definition] }, (result) => {
        if (result.kind === 'objects')
          this.#route(request, response, [...BUILT_IN, ...result.objects.map(resourceOf)]);
        else if (result.kind === 'rejection') send(response, codeOf(result), statusOf(result));
      });
  }

  #route(request: HttpRequest, response: HttpResponse, resources: readonly Resource[]): void {
    const known = discovered(request.path, resources);
    const route = routeOf(request.path, resources);
    if (known !== undefined) send(response, 200, known);
    else if (request.path === '/openapi/v2') {
      response.begin(200, SCHEMA_TYPE);
      response.write(emptySchemas());
      response.end();
    } else if (route === undefined)
      send(response, 404, statusOf(rejection('NotFound', `there is nothing at ${request.path}`)));
    else this.#serve(request, route, response);
  }

  #serve(request: HttpRequest, route: Route, response: HttpResponse): void {
    const { resource, namespace, name, part } = route;
    const respond: Respond = (result, status = 200) => {
      if (result.kind === 'rejection') send(response, codeOf(result), statusOf(result));
      else if (result.kind === 'object')
        send(
          response,
          status,
          this.#format(
            request,
            route,
            part === 'scale' ? scaleOf(result.object, resource.scale!) : result.object,
          ),
        );
    };
    const ref = { kind: resource.kind, namespace: resource.isNamespaced ? namespace || 'default' : '', name };
    const context: RequestContext = { request, route, ref, response, respond };
    try {
      this.#dispatch(context);
    } catch (error) {
      respond(rejection('Invalid', messageOf(error)));
    }
  }

  #dispatch(context: RequestContext): void {
    const { request, route, ref, respond } = context;
    if (request.query.dryRun !== undefined)
      throw new Error('server-side dry runs are not supported: use --dry-run=client');
    switch (request.method) {
      case 'GET':
        if (request.query.watch !== undefined || route.name === '') this.#list(context);
        else this.#api.query({ kind: 'get', ref }, respond);
        return;
      case 'POST':
        if (route.part === 'eviction') this.#evict(context);
        else this.#change({ kind: 'create', object: objectOf(request.body, ref) }, context, 201);
        return;
      case 'PUT':
        if (route.part === 'scale')
          this.#update(context, (old) => withScale(old, JSON.parse(request.body), route.resource.scale!));
        else this.#replace(objectOf(request.body, ref), context);
        return;
      case 'PATCH':
        this.#patch(context);
        return;
      case 'DELETE':
        this.#delete(context);
        return;
      default:
        respond(rejection('Invalid', `${request.method} is not supported here`));
    }
  }

  #change(change: Change, { respond }: RequestContext, status = 200): void {
    this.#api.change(change, (result) => respond(result, status));
  }

  #replace(object: NewObject, context: RequestContext): void {
    const part = context.route.part === 'status' ? 'status' : 'spec';
    this.#change({ kind: 'replace', object, part }, context);
  }

  // ---- lists and watches ------------------------------------------------------------------------

  #list(context: RequestContext): void {
    const { request, route, response, respond } = context;
    const matches = selectorOf(route, request.query);
    const kinds = [route.resource.kind];
    if (request.query.watch === 'true' || request.query.watch === '1') {
      const format = (object: KubeObject) => this.#format(request, route, object);
      new HttpWatch({
        api: this.#api,
        env: this.#env,
        resource: route.resource,
        matches,
        format,
        response,
      }).start(request.query);
      return;
    }
    this.#api.query({ kind: 'list', kinds }, (result) => {
      if (result.kind !== 'objects') {
        respond(result);
        return;
      }
      const { kind, groupVersion: apiVersion } = route.resource;
      const metadata = { resourceVersion: String(result.revision) };
      const items = result.objects.filter(matches);
      if (wantsTable(request))
        send(response, 200, { ...tableOf(route.resource, items, this.#env.now()), metadata });
      else send(response, 200, { kind: `${kind}List`, apiVersion, metadata, items });
    });
  }

  #format(request: HttpRequest, { resource }: Route, object: KubeObject): object {
    return wantsTable(request) ? tableOf(resource, [object], this.#env.now()) : object;
  }

  // ---- updates and deletes -------------------------------------------------------------------------

  #patch(context: RequestContext): void {
    const { request, route, ref } = context;
    const type = request.headers['content-type'] ?? '';
    const patch: unknown = JSON.parse(request.body);
    const object = type.startsWith('application/apply-patch') ? objectOf(request.body, ref) : undefined;
    this.#update(
      context,
      (old) => {
        if (type.startsWith('application/json-patch')) return applyJsonPatch(old, patch as []);
        const paths = route.resource.scale!;
        return route.part === 'scale'
          ? withScale(old, applyMergePatch(scaleOf(old, paths), patch), paths)
          : applyMergePatch(old, patch);
      },
      object && (() => this.#change({ kind: 'create', object }, context, 201)),
    );
  }

  /** Read-modify-write, retried on a conflict with a concurrent update. */
  #update(context: RequestContext, update: (old: KubeObject) => unknown, onNotFound?: () => void): void {
    const { ref, route, respond } = context;
    this.#api.query({ kind: 'get', ref }, (found) => {
      if (found.kind !== 'object') {
        if (found.kind === 'rejection' && found.reason === 'NotFound' && onNotFound !== undefined)
          onNotFound();
        else respond(found);
        return;
      }
      let object: NewObject;
      try {
        object = objectOf(JSON.stringify(update(found.object)), ref);
      } catch (error) {
        respond(rejection('Invalid', messageOf(error)));
        return;
      }
      const part = route.part === 'status' ? 'status' : 'spec';
      this.#api.change({ kind: 'replace', object, part }, (result) => {
        const { resourceVersion } = object.metadata;
        const isOurs = resourceVersion === found.object.metadata.resourceVersion;
        if (isOurs && result.kind === 'rejection' && result.reason === 'Conflict')
          this.#update(context, update, onNotFound);
        else respond(result);
      });
    });
  }

  #evict(context: RequestContext): void {
    const uid = String(fieldOf(JSON.parse(context.request.body), 'deleteOptions.preconditions.uid') ?? '');
    this.#change({ kind: 'evict', ref: context.ref, uid }, context, 201);
  }

  #delete(context: RequestContext): void {
    const { request, ref } = context;
    const options = (request.body === '' ? {} : JSON.parse(request.body)) as {
      readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
      readonly gracePeriodSeconds?: number;
      readonly propagationPolicy?: string;
      readonly dryRun?: unknown;
    };
    if (options.dryRun !== undefined || options.propagationPolicy === 'Orphan')
      throw new Error('dry runs and orphaning are not supported: nothing was deleted');
    const { uid = '', resourceVersion = '' } = options.preconditions ?? {};
    const now = options.gracePeriodSeconds === 0;
    this.#change({ kind: 'delete', ref, uid, resourceVersion, now }, context);
  }
}

function wantsTable({ headers }: HttpRequest): boolean {
  return headers.accept?.includes('as=Table') ?? false;
}

/** The path supplies the kind, and the namespace and name if the body omits them. */
function objectOf(body: string, { kind, namespace, name }: Ref): NewObject {
  const object = parsedObject(body);
  const given = object.metadata;
  return {
    ...object,
    kind,
    metadata: { ...given, namespace: given.namespace ?? namespace, name: given.name || name },
  };
}

function send(response: HttpResponse, status: number, body: object): void {
  response.begin(status, JSON_TYPE);
  response.write(`${JSON.stringify(body)}\n`);
  response.end();
}
