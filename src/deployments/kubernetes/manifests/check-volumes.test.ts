/** A claim must get a new volume, which the run's end deletes. */
import { expect, it } from 'vitest';
import { ApiError } from '../api.ts';
import { checkVolumes } from './check-volumes.ts';
import { isolated, WEB, workload } from './testing/samples.ts';

const STANDARD = {
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
};
const FREE = { storageClassName: 'standard', accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } };
const FORBIDDEN = new ApiError(403, 'forbidden');

function checked({ claim = {}, volume, volumes = volume ? [volume] : [], classes = [STANDARD], share }) {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1000Mi' } }, ...claim };
  const get = async (path) => {
    const items = path.endsWith('/persistentvolumes') ? volumes : classes;
    if (items instanceof Error) throw items;
    return {
      items: items.map((each) => (each.metadata ? each : { metadata: { name: 'pv-1' }, spec: each })),
    };
  };
  const set = workload('StatefulSet', 'db', { spec: { volumeClaimTemplates: [{ spec }] } });
  return checkVolumes({ get }, isolated([set], { share }));
}

it.each([
  [{ volume: FREE }, /StatefulSet\/db could bind the existing PersistentVolume pv-1.*StorageClass\/standard/],
  [{ volume: { ...FREE, storageClassName: undefined }, classes: [] }, /could bind/],
  [{ volume: FREE, classes: FORBIDDEN }, /could bind/],
  [{ claim: { storageClassName: 'fast' } }, /needs the StorageClass "fast".*it has: standard/],
  [{ classes: [{ metadata: { name: 'slow' } }] }, /needs a default StorageClass/],
  [{ volumes: new ApiError(500, 'down') }, /down/],
])('rejects case %#', async (cluster, message) => {
  await expect(checked(cluster)).rejects.toThrow(message);
});

it.each([
  { claimRef: { namespace: 'prod' } },
  { storageClassName: 'other' },
  { capacity: { storage: '1G' } },
  { accessModes: ['ReadOnlyMany'] },
  { volumeMode: 'Block' },
])('accepts a volume that cannot be bound: %j', async (fields) => {
  expect(await checked({ volume: { ...FREE, ...fields } })).toEqual([]);
});

it.each([
  [{ classes: [{ ...STANDARD, reclaimPolicy: 'Retain' }] }, 'retains its volumes'],
  [{ volumes: FORBIDDEN }, 'may not list PersistentVolumes'],
  [{ classes: FORBIDDEN }, 'may not list StorageClasses'],
  [{ volume: FREE, share: ['StorageClass/standard'] }, 'as requested'],
])('notes case %#', async (cluster, note) => {
  expect(await checked(cluster)).toEqual([expect.stringContaining(note)]);
});

it('asks nothing for an application without claims', async () => {
  expect(await checkVolumes({ get: () => Promise.reject(new Error('asked')) }, isolated([WEB]))).toEqual([]);
});
