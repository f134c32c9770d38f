import { beforeEach, describe, expect, it } from 'vitest';
import type { KubeObject, NewObject } from './objects.ts';
import { refOf } from './objects.ts';
import { Registry } from './registry.ts';
import type { ApiResponse, Change, Fence } from './requests.ts';

let registry: Registry;

beforeEach(() => {
  registry = new Registry(100, ['n1']);
  registry.restore(registry.list([]), 0);
});

function apply(change: Change, fence: Fence | null = null): ApiResponse {
  return registry.apply(change, { by: 'test', fence, nowMs: 0 });
}

function objectIn(result: ApiResponse): KubeObject {
  if (result.kind !== 'object') throw new Error(JSON.stringify(result));
  return result.object;
}

function configMap(name: string, more: object = {}): NewObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, ...more }, spec: { a: 1 } };
}

const create = (object: NewObject) => objectIn(apply({ kind: 'create', object }));
const replace = (object: NewObject) => apply({ kind: 'replace', object, part: 'spec' });
const remove = (object: KubeObject, now = false) =>
  apply({ kind: 'delete', ref: refOf(object), uid: object.metadata.uid, resourceVersion: '', now });
const namesLeft = () => registry.list(['ConfigMap', 'Pod']).map(({ metadata }) => metadata.name);

describe('changes', () => {
  it('are rejected if their resource version is stale', () => {
    const first = create(configMap('a'));
    const second = objectIn(replace({ ...first, spec: { a: 2 } }));
    expect(second.metadata.generation).toBe(2);
    expect(replace({ ...first, spec: { a: 3 } })).toMatchObject({ kind: 'rejection', reason: 'Conflict' });
    expect(create(configMap('b')).metadata.resourceVersion).toBe('3');
  });

  it('that change nothing create no revision', () => {
    const object = create(configMap('a'));
    expect(objectIn(replace(object))).toBe(object);
    expect(registry.revision).toBe(1);
  });

  it('to the status preserve the spec, and vice versa', () => {
    const object = create(configMap('a'));
    const change = { ...object, spec: { a: 9 }, status: { is: 'well' } };
    const updated = objectIn(apply({ kind: 'replace', object: change, part: 'status' }));
    expect(updated).toMatchObject({ spec: { a: 1 }, status: { is: 'well' }, metadata: { generation: 1 } });
    expect(objectIn(replace({ ...updated, spec: { a: 2 }, status: {} }))).toMatchObject({
      status: { is: 'well' },
    });
  });

  it.each([
    [{ size: 0 }, 'spec.size: must be at least 1, not 0'],
    [{ version: 2 }, 'spec.version: must be a string, not 2'],
    [{ sice: 3 }, 'spec.sice: unknown field; expected size, version'],
    [{ backups: { keep: 1 } }, 'spec.backups.everySeconds: is required'],
    [{ migrations: [{ table: 'A' }] }, 'spec.migrations[0].table: must be a match for'],
  ])('that are invalid are rejected with the field path: %j', (wrong, expected) => {
    const object = { ...configMap('db'), kind: 'DatabaseCluster', spec: { size: 1, version: '1', ...wrong } };
    const message = expect.stringContaining(`DatabaseCluster "db" is invalid: ${expected}`);
    expect(apply({ kind: 'create', object })).toMatchObject({ reason: 'Invalid', message });
  });

  it('with a stale fencing token are rejected', () => {
    const spec = { holderIdentity: 'n1', leaseTransitions: 2 };
    create({ ...configMap('boss'), kind: 'Lease', spec });
    const fence = { lease: 'boss', holder: 'n1', transitions: 2 };
    expect(apply({ kind: 'create', object: configMap('a') }, fence).kind).toBe('object');
    const old = { ...fence, transitions: 1 };
    expect(apply({ kind: 'create', object: configMap('b') }, old)).toMatchObject({ reason: 'Conflict' });
  });
});

describe('deletion', () => {
  it('waits for finalizers', () => {
    const object = create(configMap('a', { finalizers: ['x/y'] }));
    const terminating = objectIn(remove(object));
    expect(terminating.metadata.deletionTimestamp).toBeDefined();
    expect(namesLeft()).toEqual(['a']);
    replace({ ...terminating, metadata: { ...terminating.metadata, finalizers: [] } });
    expect(namesLeft()).toEqual([]);
  });

  it('cascades to dependents that have no other owner', () => {
    const [one, two] = [create(configMap('one')), create(configMap('two'))];
    const owner = ({ apiVersion, kind, metadata: { name, uid } }: KubeObject) => ({
      apiVersion,
      kind,
      name,
      uid,
    });
    const child = create(configMap('child', { ownerReferences: [owner(one)] }));
    create(configMap('grandchild', { ownerReferences: [owner(child)] }));
    create(configMap('shared', { ownerReferences: [owner(one), owner(two)] }));
    remove(one);
    expect(namesLeft()).toEqual(['two', 'shared']);
    create(configMap('late', { ownerReferences: [owner(one)] }));
    expect(namesLeft()).toEqual(['two', 'shared']);
  });

  it('of a pod waits until it has stopped', () => {
    const pod = create({ ...configMap('p'), kind: 'Pod', spec: { containers: [{ args: ['db-0'] }] } });
    expect(objectIn(remove(pod)).metadata.deletionTimestamp).toBeDefined();
    expect(objectIn(remove(pod)).metadata.resourceVersion).toBe('2');
    remove(pod, true);
    expect(namesLeft()).toEqual([]);
  });
});

describe('a watch', () => {
  it('receives every event in order, or expires', () => {
    registry = new Registry(2, []);
    registry.clear();
    for (const name of ['a', 'b', 'c', 'd']) create(configMap(name));
    const names = registry.watchCache.since(1)!.map(({ object }) => object.metadata.name);
    expect(names).toEqual(['b', 'c', 'd']);
    create(configMap('e'));
    expect(registry.watchCache.since(1)).toBeNull();
    expect(registry.watchCache.since(3)).toHaveLength(2);
  });
});
