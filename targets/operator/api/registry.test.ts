import { beforeEach, describe, expect, it } from 'vitest';
import type { KubeObject, NewObject } from './objects.ts';
import { refOf } from './objects.ts';
import { Registry } from './registry.ts';
import type { Answer, Change, Fence } from './requests.ts';

let registry: Registry;

beforeEach(() => {
  registry = new Registry(100, ['n1']);
  registry.restore(registry.list([]), 0);
});

function apply(change: Change, fence: Fence | null = null): Answer {
  return registry.apply(change, { by: 'test', fence, nowMs: 0 });
}

function objectIn(answer: Answer): KubeObject {
  if (answer.kind !== 'object') throw new Error(JSON.stringify(answer));
  return answer.object;
}

function thing(name: string, more: object = {}): NewObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, ...more }, spec: { a: 1 } };
}

const create = (object: NewObject) => objectIn(apply({ kind: 'create', object }));
const replace = (object: NewObject) => apply({ kind: 'replace', object, part: 'spec' });
const remove = (object: KubeObject, now = false) =>
  apply({ kind: 'delete', ref: refOf(object), uid: object.metadata.uid, resourceVersion: '', now });
const namesLeft = () => registry.list(['ConfigMap', 'Pod']).map(({ metadata }) => metadata.name);

describe('changes', () => {
  it('refuse who has read an older version', () => {
    const first = create(thing('a'));
    const second = objectIn(replace({ ...first, spec: { a: 2 } }));
    expect(second.metadata.generation).toBe(2);
    expect(replace({ ...first, spec: { a: 3 } })).toMatchObject({ kind: 'refusal', reason: 'Conflict' });
    expect(create(thing('b')).metadata.resourceVersion).toBe('3');
  });

  it('that change nothing are none', () => {
    const object = create(thing('a'));
    expect(objectIn(replace(object))).toBe(object);
    expect(registry.revision).toBe(1);
  });

  it('of a status leave what is wanted, and the other way round', () => {
    const object = create(thing('a'));
    const change = { ...object, spec: { a: 9 }, status: { is: 'well' } };
    const told = objectIn(apply({ kind: 'replace', object: change, part: 'status' }));
    expect(told).toMatchObject({ spec: { a: 1 }, status: { is: 'well' }, metadata: { generation: 1 } });
    expect(objectIn(replace({ ...told, spec: { a: 2 }, status: {} }))).toMatchObject({
      status: { is: 'well' },
    });
  });

  it.each([
    [{ size: 0 }, 'spec.size: must be at least 1, not 0'],
    [{ version: 2 }, 'spec.version: must be a text, not 2'],
    [{ sice: 3 }, 'spec.sice: there is no such field, only size, version'],
    [{ backups: { keep: 1 } }, 'spec.backups.everySeconds: must be given'],
    [{ migrations: [{ table: 'A' }] }, 'spec.migrations[0].table: must be like'],
  ])('name the field that is wrong: %j', (wrong, words) => {
    const object = { ...thing('db'), kind: 'DatabaseCluster', spec: { size: 1, version: '1', ...wrong } };
    const message = expect.stringContaining(`DatabaseCluster "db" is invalid: ${words}`);
    expect(apply({ kind: 'create', object })).toMatchObject({ reason: 'Invalid', message });
  });

  it('count only under the lease that they name', () => {
    const spec = { holderIdentity: 'n1', leaseTransitions: 2 };
    create({ ...thing('boss'), kind: 'Lease', spec });
    const fence = { lease: 'boss', holder: 'n1', transitions: 2 };
    expect(apply({ kind: 'create', object: thing('a') }, fence).kind).toBe('object');
    const old = { ...fence, transitions: 1 };
    expect(apply({ kind: 'create', object: thing('b') }, old)).toMatchObject({ reason: 'Conflict' });
  });
});

describe('what is deleted', () => {
  it('waits for its finalizers', () => {
    const object = create(thing('a', { finalizers: ['x/y'] }));
    const going = objectIn(remove(object));
    expect(going.metadata.deletionTimestamp).toBeDefined();
    expect(namesLeft()).toEqual(['a']);
    replace({ ...going, metadata: { ...going.metadata, finalizers: [] } });
    expect(namesLeft()).toEqual([]);
  });

  it('takes along what it owned, unless that has another owner', () => {
    const [one, two] = [create(thing('one')), create(thing('two'))];
    const owner = ({ apiVersion, kind, metadata: { name, uid } }: KubeObject) => ({
      apiVersion,
      kind,
      name,
      uid,
    });
    const child = create(thing('child', { ownerReferences: [owner(one)] }));
    create(thing('grandchild', { ownerReferences: [owner(child)] }));
    create(thing('shared', { ownerReferences: [owner(one), owner(two)] }));
    remove(one);
    expect(namesLeft()).toEqual(['two', 'shared']);
    create(thing('late', { ownerReferences: [owner(one)] }));
    expect(namesLeft()).toEqual(['two', 'shared']);
  });

  it('is a pod that stays until it has ended', () => {
    const pod = create({ ...thing('p'), kind: 'Pod', spec: { containers: [{ args: ['db-0'] }] } });
    expect(objectIn(remove(pod)).metadata.deletionTimestamp).toBeDefined();
    expect(objectIn(remove(pod)).metadata.resourceVersion).toBe('2');
    remove(pod, true);
    expect(namesLeft()).toEqual([]);
  });
});

describe('a watch', () => {
  it('is told of every change in order, or that some are forgotten', () => {
    registry = new Registry(2, []);
    registry.clear();
    for (const name of ['a', 'b', 'c', 'd']) create(thing(name));
    const names = registry.history.since(1)!.map(({ object }) => object.metadata.name);
    expect(names).toEqual(['b', 'c', 'd']);
    create(thing('e'));
    expect(registry.history.since(1)).toBeNull();
    expect(registry.history.since(3)).toHaveLength(2);
  });
});
