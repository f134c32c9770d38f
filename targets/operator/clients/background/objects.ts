/** Scenarios for the life cycle of built-in objects. Each has a namespace of its own. */
import { type KubeObject, NAMESPACE } from '../../api/objects.ts';
import {
  APPLY,
  check,
  exactly,
  expect,
  failure,
  JSON_PATCH,
  manifest,
  named,
  ownerOf,
  request,
  type Script,
  TABLE,
} from './http.ts';

const mapsIn = (namespace: string) => `/api/v1/namespaces/${namespace}/configmaps`;
const map = (name: string, metadata = {}, rest = {}) => manifest('ConfigMap', name, metadata, rest);

export function* updates(namespace: string): Script {
  const maps = mapsIn(namespace);
  const a = `${maps}/a`;
  yield* expect(request(`GET ${a}`), 404, { ...failure('NotFound'), code: 404 });
  yield* expect(request(`PATCH ${a}`, {}), 404, failure('NotFound'));
  const given = map('a', { deletionTimestamp: 'x' }, { spec: { n: 1 }, status: { n: 1 } });
  const first = yield* expect(request(`POST ${maps}`, given), 201, {
    metadata: { name: 'a', namespace, generation: 1, deletionTimestamp: undefined },
    status: undefined,
  });
  const { uid, resourceVersion, creationTimestamp } = first.metadata;
  check('the uid', Number.parseInt(uid.slice(-12), 16), Number(resourceVersion));
  yield* expect(request(`POST ${maps}`, given), 409, failure('AlreadyExists'));
  yield* expect(request(`PUT ${a}`, first), 200, exactly(first));
  yield* expect(request(`PUT ${a}/status`, { ...first, spec: {}, status: { n: 2 } }), 200, {
    metadata: { generation: 1, resourceVersion: (next: string) => Number(next) > Number(resourceVersion) },
    spec: { n: 1 },
    status: { n: 2 },
  });
  yield* expect(request(`PUT ${a}`, first), 409, failure('Conflict'));
  yield* expect(request(`PATCH ${a}`, { metadata: { resourceVersion } }), 409, failure('Conflict'));
  yield* expect(request(`PUT ${a}`, map('a', { uid: 'other' })), 409, failure('Conflict'));
  yield* expect(request(`PUT ${a}`, map('', {}, { spec: { n: 3, m: { x: 1, y: 2 } }, status: {} })), 200, {
    metadata: { name: 'a', uid, creationTimestamp, generation: 2, deletionTimestamp: undefined },
    status: { n: 2 },
  });
  yield* expect(request(`PATCH ${a}`, { spec: { n: { k: [] }, m: { x: null, z: [1] } } }), 200, {
    spec: exactly({ n: { k: [] }, m: { y: 2, z: [1] } }),
  });
  yield* expect(request(`PATCH ${a}`, { spec: { n: { k: {} } } }), 200, { metadata: { generation: 4 } });
  yield* expect(request(`PATCH ${a}/status`, { status: { n: 4 } }), 200, { status: { n: 4 } });
  yield* expect(request(`PATCH ${maps}/b`, map('b'), APPLY), 201, { metadata: { name: 'b' } });
  yield* expect(request(`PATCH ${maps}/b`, map('b', {}, { data: { k: 'v' } }), APPLY), 200, {
    data: { k: 'v' },
  });
  for (const preconditions of [{ uid: 'other' }, { resourceVersion }])
    yield* expect(request(`DELETE ${a}`, { preconditions }), 409, failure('Conflict'));
  for (const options of [{ dryRun: ['All'] }, { propagationPolicy: 'Orphan' }])
    yield* expect(request(`DELETE ${a}`, options), 422, failure('Invalid'));
  yield* expect(request(`DELETE ${a}?dryRun=All`), 422, failure('Invalid'));
  yield* expect(request(`DELETE ${a}`, { preconditions: { uid } }), 200, { metadata: { uid } });
  yield* expect(request(`GET ${maps}`), 200, { kind: 'ConfigMapList', ...named('b') });
}

export function* malformedRequests(namespace: string): Script {
  const maps = mapsIn(namespace);
  const fields = [{ kind: 1 }, { apiVersion: 1 }, { metadata: null }, { spec: [] }, { status: 1 }];
  const metadata = [
    ...[{ name: 1 }, { uid: 1 }, { finalizers: {} }, { ownerReferences: {} }, { ownerReferences: [1] }],
    ...[{ labels: [] }, { annotations: 1 }],
  ];
  const bodies = [[], ...fields.map((each) => map('a', {}, each)), ...metadata.map((each) => map('a', each))];
  for (const body of bodies)
    yield* expect(request(`POST ${maps}`, body), 422, failure('Invalid', /needs kind, apiVersion/));
  yield* expect(request(`POST ${maps}`, '{'), 422, failure('Invalid', /not valid JSON/));
  yield* expect(request(`POST ${maps}`, map('A')), 422, failure('Invalid', /metadata.name/));
  yield* expect(request(`OPTIONS ${maps}`), 422, failure('Invalid', /not supported/));
  for (const path of [`${maps}/a/scale`, '/api/v2/pods', '/api/v1/nothing', '/apis/none/v1'])
    yield* expect(request(`GET ${path}`), 404, failure('NotFound', /nothing at/));
}

/** RFC 6902. Each case is the operations on `DOCUMENT`, and the fields that change or the error. */
const DOCUMENT = { list: [1, 2], 'a/b': { '~': 0 } } as const;
const PATCHES: readonly (readonly [readonly object[], object | RegExp])[] = [
  [[{ op: 'add', path: '/spec/list/1', value: 9 }], { list: [1, 9, 2] }],
  [
    [
      { op: 'add', path: '/spec/list/-', value: 8 },
      { op: 'add', path: '/spec/list/3', value: 9 },
      { op: 'remove', path: '/spec/list/0' },
      { op: 'replace', path: '/spec/list/0', value: null },
      { op: 'test', path: '/spec/list', value: [null, 8, 9] },
    ],
    { list: [null, 8, 9] },
  ],
  [[{ op: 'copy', from: '/spec/list/1', path: '/spec/n' }], { n: 2 }],
  [[{ op: 'move', from: '/spec/a~1b/~0', path: '/spec/n' }], { n: 0, 'a/b': {} }],
  [[{ op: 'test', path: '/spec/list', value: [1, 2, 3] }], /is \[1,2\], not/],
  [[{ op: 'test', path: '/spec/list', value: { 0: 1, 1: 2 } }], /is \[1,2\], not/],
  [[{ op: 'test', path: '/spec/list', value: null }], /is \[1,2\], not/],
  [[{ op: 'replace', path: '/spec/n', value: 1 }], /nothing at/],
  [[{ op: 'replace', path: '/spec/list/-', value: 1 }], /nothing at/],
  [[{ op: 'add', path: '/spec/list/3', value: 1 }], /nothing at/],
  [[{ op: 'add', path: '/spec/list/0/-', value: 1 }], /nothing at/],
  [[{ op: 'remove', path: '/spec/list/length' }], /nothing at/],
  [[{ op: 'add', path: '/spec/n' }], /needs a value/],
  [[{ op: 'add', path: 'spec', value: 1 }], /not a JSON Pointer/],
  [[{ op: 'swap', path: '/spec', value: 1 }], /unknown operation/],
];

export function* jsonPatches(namespace: string): Script {
  const maps = mapsIn(namespace);
  yield* expect(request(`POST ${maps}`, map('a')), 201);
  for (const [operations, outcome] of PATCHES) {
    const body = [{ op: 'add', path: '/spec', value: DOCUMENT }, ...operations];
    const patch = request(`PATCH ${maps}/a`, body, JSON_PATCH);
    if (outcome instanceof RegExp) yield* expect(patch, 422, failure('Invalid', outcome));
    else yield* expect(patch, 200, { spec: exactly({ ...DOCUMENT, ...outcome }) });
  }
}

const SELECTIONS = {
  'labelSelector=tier=x': ['a'],
  'labelSelector=tier==y': ['b'],
  'labelSelector=tier!=x': ['b', 'c'],
  'labelSelector=tier': ['a', 'b'],
  'labelSelector=!tier': ['c'],
  'labelSelector=tier=undefined': [],
  'labelSelector=tier in (x, z),zone': ['a'],
  'labelSelector=tier notin (x,z)': ['b', 'c'],
  'fieldSelector=metadata.name!=a&labelSelector=tier': ['b'],
  'fieldSelector=spec.n.m=1': ['a'],
} as const;

export function* selectors(namespace: string): Script {
  const maps = mapsIn(namespace);
  const labels = { tier: 'x', zone: 'z' };
  yield* expect(request(`POST ${maps}`, map('a', { labels }, { spec: { n: { m: 1 } } })), 201);
  yield* expect(request(`POST ${maps}`, map('b', { labels: { tier: 'y' } }, { spec: { n: null } })), 201);
  yield* expect(request(`POST ${maps}`, map('c')), 201);
  for (const [query, names] of Object.entries(SELECTIONS))
    yield* expect(request(`GET ${maps}?${query}`), 200, named(...names));
  const everywhere = `GET /api/v1/configmaps?fieldSelector=metadata.namespace=${namespace}`;
  yield* expect(request(everywhere), 200, named('a', 'b', 'c'));
  yield* expect(request(`GET ${mapsIn(`${namespace}-other`)}`), 200, named());
}

export function* garbageCollection(namespace: string): Script {
  const maps = mapsIn(namespace);
  const create = (name: string, owners: readonly KubeObject[], finalizers: readonly string[] = []) =>
    expect(request(`POST ${maps}`, map(name, { ownerReferences: owners.map(ownerOf), finalizers })), 201);
  const [a, b] = [yield* create('a', []), yield* create('b', [])];
  const child = yield* create('child', [a]);
  yield* create('grandchild', [child, a]);
  yield* create('shared', [a, b]);
  yield* create('held', [a], ['test']);
  yield* expect(request(`DELETE ${maps}/a`), 200);
  yield* create('a', []);
  yield* create('late', [a]);
  yield* expect(request(`GET ${maps}`), 200, named('a', 'b', 'shared', 'held'));
  const terminating = { metadata: { deletionTimestamp: /Z$/, generation: 2 } };
  const held = yield* expect(request(`GET ${maps}/held`), 200, terminating);
  yield* expect(request(`DELETE ${maps}/held`, { gracePeriodSeconds: 0 }), 200, exactly(held));
  yield* expect(request(`PUT ${maps}/held`, map('held', { finalizers: ['other'] })), 200, terminating);
  yield* expect(request(`PATCH ${maps}/held`, { metadata: { finalizers: null } }), 200);
  yield* expect(request(`DELETE ${maps}/b`, { gracePeriodSeconds: 0 }), 200);
  yield* expect(request(`GET ${maps}`), 200, named('a'));
}

export function* evictions(namespace: string): Script {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  const evict = (name: string, body = {}) => request(`POST ${pods}/${name}/eviction`, body);
  for (const [name, app] of Object.entries({ a: 'x', b: 'x', c: 'x', d: 'y' })) {
    const spec = { nodeName: 'n1', containers: [{ image: 'i', args: ['member-0'] }] };
    const pod = manifest('Pod', name, { labels: { app } }, { spec });
    yield* expect(request(`POST ${pods}`, pod), 201, { spec: { nodeName: undefined } });
    if (name !== 'c') yield* expect(request(`PATCH ${pods}/${name}/status`, { status }), 200);
  }
  yield* expect(request(`GET ${pods}/a`, '', TABLE), 200, {
    rows: [{ cells: ['a', 'True', 'Running', '', 'i', '', /^\d+[smhd]$/] }],
  });
  const spec = { minAvailable: 1, selector: { matchLabels: { app: 'x' } } };
  const budget = manifest('PodDisruptionBudget', 'x', {}, { spec });
  yield* expect(request(`POST /apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`, budget), 201);
  yield* expect(evict('a', { deleteOptions: { preconditions: { uid: 'other' } } }), 409);
  yield* expect(evict('a'), 201);
  yield* expect(evict('b'), 429, failure('TooManyRequests'));
  yield* expect(request(`DELETE ${pods}/b`), 200);
  yield* expect(evict('d'), 201);
  yield* expect(request(`GET ${pods}`), 200, named('c'));
}

/** A pod that is bound to a node stays until its kubelet has stopped it, unless the deletion is forced. */
export function* gracePeriods(id: string): Script {
  const pods = `/api/v1/namespaces/${NAMESPACE}/pods`;
  const spec = { containers: [{ image: 'i', args: [`${id}-0`] }] };
  for (const gracePeriodSeconds of [0, 30, undefined]) {
    const name = `${id}-${gracePeriodSeconds}`;
    yield* expect(request(`POST ${pods}`, manifest('Pod', name, {}, { spec })), 201, {
      spec: { nodeName: /./ },
    });
    yield* expect(request(`DELETE ${pods}/${name}`, { gracePeriodSeconds }), 200, {
      metadata: { deletionTimestamp: gracePeriodSeconds === 0 ? undefined : /Z$/ },
    });
  }
  yield* expect(request(`GET ${pods}/${id}-0`), 404);
}
