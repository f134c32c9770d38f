/**
 * Scenarios for discovery and custom resources. Each defines a kind of its own, named after its namespace.
 */
import { type KubeObject, revisionOf } from '../../api/objects.ts';
import { GROUP } from '../../databases.ts';
import { check, exactly, expect, failure, manifest, ownerOf, request, type Script, TABLE } from './http.ts';
import { eventsUntil } from './watches.ts';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

const SPEC = {
  type: 'object',
  required: ['size'],
  properties: {
    size: { type: 'integer', minimum: 0, maximum: 3 },
    ratio: { type: 'number' },
    on: { type: 'boolean', default: false },
    name: { type: 'string', pattern: '^a' },
    mode: { enum: ['x', 'y'] },
    parts: { type: 'array', items: { type: 'object', properties: { n: { type: 'integer', default: 7 } } } },
    tags: { type: 'object', additionalProperties: { type: 'string' } },
    free: { type: 'object' },
    open: { type: 'object', properties: {}, 'x-kubernetes-preserve-unknown-fields': true },
  },
} as const;

const INVALID: readonly (readonly [object, RegExp])[] = [
  [{ size: undefined }, /: spec.size: is required/],
  [{ size: -1 }, /at least 0/],
  [{ size: 4 }, /at most 3/],
  [{ size: 1.5 }, /an integer/],
  [{ on: 1 }, /true or false/],
  [{ name: 1 }, /a string/],
  [{ name: 'b' }, /a match/],
  [{ mode: 'z' }, /one of/],
  [{ parts: [{}, { n: 'x' }] }, /spec.parts\[1\].n/],
  [{ tags: { k: 1 } }, /spec.tags.k/],
  [{ other: 1 }, /unknown field/],
];

/** The definition of the kind `id`, with these changes to its spec. */
function definition(id: string, changes: object = {}, name = `things.${id}`): object {
  const version = {
    name: 'v1',
    schema: { openAPIV3Schema: { type: 'object', properties: { spec: SPEC } } },
    subresources: { status: {}, scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.n' } },
    additionalPrinterColumns: [{ name: 'Size', jsonPath: '.spec.size' }],
  };
  const spec = { group: id, scope: 'Namespaced', names: { kind: id, plural: 'things' }, versions: [version] };
  return manifest('CustomResourceDefinition', name, {}, { spec: { ...spec, ...changes } });
}

/** Defines the kind, and returns the path of its objects. */
function* define(id: string): Script<string> {
  yield* expect(request(`POST ${DEFINITIONS}`, definition(id)), 201, {
    metadata: { namespace: '' },
    status: { conditions: [{ type: 'Established', status: 'True' }] },
  });
  return `/apis/${id}/v1/namespaces/${id}/things`;
}

export function* discovery(id: string): Script {
  const some = (pattern: object) => (items: readonly unknown[]) => items.some(exactly(pattern));
  yield* expect(request('GET /version'), 200, { major: '1' });
  yield* expect(request('GET /api'), 200, { versions: ['v1'] });
  yield* expect(request('GET /openapi/v3'), 200, { paths: {} });
  const bytes = yield* expect<number[]>(request('GET /openapi/v2'), 200, Array.isArray);
  check('the OpenAPI document', protobufFields(bytes), { 1: [50, 46, 48], 2: Array.isArray });
  check('its info', protobufFields(protobufFields(bytes)[2]!), { 1: Array.isArray, 2: Array.isArray });
  const eviction = { singularName: '', namespaced: true, group: 'policy', version: 'v1', kind: 'Eviction' };
  yield* expect(request('GET /api/v1'), 200, {
    resources: some({ name: 'pods/eviction', ...eviction, verbs: ['create'] }),
  });
  yield* expect(request(`GET /apis/${GROUP}`), 200, { groupVersion: GROUP });
  yield* define(id);
  const preferredVersion = { groupVersion: `${id}/v1`, version: 'v1' };
  yield* expect(request('GET /apis'), 200, {
    groups: some({ name: id, versions: [preferredVersion], preferredVersion }),
  });
  yield* expect(request(`GET /apis/${id}/v1`), 200, {
    resources: [
      { name: 'things', kind: id, namespaced: true },
      { name: 'things/status', kind: id },
      { name: 'things/scale', kind: 'Scale' },
    ],
  });
  const other = `${id}x`;
  for (const [body, message] of [
    [definition(other, {}, 'wrong'), /metadata.name/],
    [definition(other, { versions: [] }), /exactly one/],
    [definition(other, { names: { kind: id, plural: 'things' } }), /already in use/],
  ] as const)
    yield* expect(request(`POST ${DEFINITIONS}`, body), 422, failure('Invalid', message));
  yield* expect(request(`PATCH ${DEFINITIONS}/things.${id}`, { metadata: { labels: { k: 'v' } } }), 200);
  yield* expect(request(`DELETE ${DEFINITIONS}/things.${id}`), 200);
}

/** The length-delimited fields of a short message, by number. */
function protobufFields([tag, length = 0, ...rest]: readonly number[]): Record<number, number[]> {
  if (tag === undefined) return {};
  check('a protobuf field', { type: tag & 7, fits: length <= rest.length }, { type: 2, fits: true });
  return { [tag >> 3]: rest.slice(0, length), ...protobufFields(rest.slice(length)) };
}

export function* schemas(id: string): Script {
  const things = yield* define(id);
  const create = (spec: object) => request(`POST ${things}`, manifest(id, 'a', {}, { spec }));
  for (const [spec, message] of INVALID)
    yield* expect(create({ size: 1, ...spec }), 422, failure('Invalid', message));
  const spec = {
    size: 3,
    ratio: 0.5,
    name: 'a',
    mode: 'y',
    tags: { k: 'v' },
    free: { k: 1 },
    open: { k: 1 },
  };
  yield* expect(create({ ...spec, parts: [{}, { n: 1 }] }), 201, {
    spec: exactly({ ...spec, on: false, parts: [{ n: 7 }, { n: 1 }] }),
  });
  yield* expect(request(`DELETE ${DEFINITIONS}/things.${id}`), 200);
}

export function* subresources(id: string): Script {
  const things = yield* define(id);
  const scale = `${things}/a/scale`;
  yield* expect(request(`POST ${things}`, manifest(id, 'a', {}, { spec: { size: 1 } })), 201);
  yield* expect(request(`GET ${scale}`), 200, {
    kind: 'Scale',
    spec: { replicas: 1 },
    status: { replicas: 0 },
  });
  yield* expect(request(`PUT ${scale}`, { spec: {} }), 200, { spec: { replicas: 0 } });
  yield* expect(request(`PATCH ${scale}`, { spec: { replicas: 4 } }), 422, failure('Invalid'));
  yield* expect(request(`PATCH ${scale}`, { spec: { replicas: 2 } }), 200, { spec: { replicas: 2 } });
  yield* expect(request(`GET ${things}`, '', TABLE), 200, {
    metadata: { resourceVersion: /^\d+$/ },
    columnDefinitions: [{ name: 'Name', format: 'name' }, { name: 'Size', format: '' }, { name: 'Age' }],
    rows: [{ cells: ['a', '2', /^\d+[smhd]$/] }],
  });
  yield* expect(request(`DELETE ${DEFINITIONS}/things.${id}`), 200);
}

/** Deleting a definition deletes each of its objects once, and is refused while one has a finalizer. */
export function* deletedDefinition(id: string): Script {
  const things = yield* define(id);
  const remove = request(`DELETE ${DEFINITIONS}/things.${id}`);
  const secrets = `/api/v1/namespaces/${id}/secrets`;
  yield* expect(request(`POST ${things}`, manifest(id, 'a', { finalizers: ['test'] })), 201);
  yield* expect(remove, 409, failure('Conflict', /finalizer/));
  const a = yield* expect(request(`PATCH ${things}/a`, { metadata: { finalizers: [] } }), 200);
  const owned = (kind: string, owner: KubeObject) =>
    manifest(kind, 'b', { ownerReferences: [ownerOf(owner)] });
  const b = yield* expect(request(`POST ${things}`, owned(id, a)), 201);
  const secret = yield* expect(request(`POST ${secrets}`, owned('Secret', b)), 201);
  const removed = yield* expect(remove, 200);
  yield* expect(request(`GET ${things}`), 404);
  const url = `${secrets}?watch=1&resourceVersion=${revisionOf(secret)}`;
  check(url, yield* eventsUntil(url, revisionOf(removed)), [{ type: 'DELETED' }]);
}
