/** The rollout checker takes the audit log on trust. */
import { expect, it } from 'vitest';
import { DATABASE_LABEL, KIND } from '../databases.ts';
import { reportCondition } from '../members.ts';
import { AuditLog } from './audit-log.ts';
import { IndexedStore } from './indexed-store.ts';

const VOTERS = ['db-0', 'db-1', 'db-2'];
const READY = { type: 'Ready', status: 'True' };
const CRASHING = [{ state: { waiting: { reason: 'CrashLoopBackOff' } } }];

function part(kind, name, rest = {}) {
  const metadata = { name, namespace: 'default', labels: { [DATABASE_LABEL]: 'db' } };
  return { kind, metadata: { ...metadata, ownerReferences: [{ uid: 'owner' }] }, ...rest };
}

const pod = (name, status) => part(KIND.pod, name, { spec: { containers: [{ args: [name] }] }, status });

const PODS = [
  pod('db-0', { conditions: [READY, reportCondition({ stage: 1, term: 2, voters: VOTERS })] }),
  pod('db-1', { conditions: [READY, reportCondition({ stage: 1, term: 1, voters: ['db-1'] })] }),
  pod('db-2', { containerStatuses: CRASHING }),
];

function stepsAfter(mutation, { metadata = {}, spec = {} } = {}) {
  const objects = new IndexedStore((object) => (object.metadata.ownerReferences ?? []).map(({ uid }) => uid));
  const own = { name: 'db', namespace: 'default', uid: 'owner', ...metadata };
  objects.put({ kind: KIND.cluster, metadata: own, spec, status: { members: VOTERS } });
  for (const each of PODS) objects.put(each);
  const log = new AuditLog(objects);
  log.record({ did: 'add', by: 'operator@n1', revision: 7, ...mutation });
  return log.steps;
}

it('records a removal with the other ready members, and the voters of the latest term', () => {
  expect(stepsAfter({ object: PODS[1], did: 'remove' })).toEqual([
    {
      ...{ revision: 7, by: 'operator@n1', did: 'remove', database: 'db', member: 'db-1' },
      ...{ ready: ['db-0'], voters: VOTERS, isRetired: false, isFailing: false },
    },
  ]);
});

it.each([
  [
    { object: PODS[2], did: 'remove' },
    { member: 'db-2', isFailing: true },
  ],
  [{ object: part(KIND.claim, 'data-db-1') }, { did: 'add-volume', member: 'db-1', isRetired: false }],
  [
    { object: part(KIND.claim, 'data-db-3'), did: 'remove' },
    { did: 'remove-volume', isRetired: true },
  ],
  [
    { object: part(KIND.event, 'e', { reason: 'MemberStopped', message: 'db-1 is stopped' }) },
    { did: 'say-removed', member: 'db-1' },
  ],
])('records change %#', (mutation, step) => {
  expect(stepsAfter(mutation)).toMatchObject([step]);
});

it('counts the members of a deleted database as retired, unless it is protected', () => {
  const [mutation, metadata] = [{ object: PODS[0], did: 'remove' }, { deletionTimestamp: 'now' }];
  expect(stepsAfter(mutation, { metadata })).toMatchObject([{ isRetired: true }]);
  const spec = { deletionProtection: true };
  expect(stepsAfter(mutation, { metadata, spec })).toMatchObject([{ isRetired: false }]);
});

it('records each term of the lease, but no renewal', () => {
  const lease = (leaseTransitions) => ({ kind: KIND.lease, spec: { holderIdentity: 'a', leaseTransitions } });
  expect(stepsAfter({ object: lease(2), before: lease(1) })).toMatchObject([{ did: 'lead', member: 'a' }]);
  expect(stepsAfter({ object: lease(2), before: lease(2) })).toEqual([]);
});
