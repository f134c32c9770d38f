import { expect, it } from 'vitest';
import { ServiceDiskFaults } from './service-disks.ts';

it('warns until a service with a disk has lost power', async () => {
  const node = (id) => [id, { id, view: { state: 'down' }, pause() {}, powerOff: () => ({ pid: 1 }) }];
  const disks = new Map([['db', { cutPower: () => 0 }]]);
  const faults = new ServiceDiskFaults(new Map(['api', 'db'].map(node)), disks, { inject: (act) => act() });
  expect(faults.unsyncedData()).toBeUndefined();
  await faults.cutPower(['api']);
  expect(faults.unsyncedData().stats.singleRunWarning).toMatch(/durability was not tested.*targets db$/);
  await faults.cutPower(['db']);
  expect(faults.unsyncedData()).toBeUndefined();
});
