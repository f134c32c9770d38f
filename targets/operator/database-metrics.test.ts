import { expect, it } from 'vitest';
import { timeOf } from './api/objects.ts';
import { databaseMetrics } from './database-metrics.ts';
import { KIND } from './databases.ts';

const metadata = (name, createdS) => ({ name, creationTimestamp: timeOf(createdS * 1000) });
const database = (name, spec, ready) => ({
  kind: KIND.cluster,
  metadata: metadata(name, 0),
  spec,
  ...(ready && { status: { conditions: [{ type: 'Ready', status: ready }] } }),
});
const backup = (name, createdS, phase) => ({
  kind: KIND.backup,
  metadata: metadata(`${name}-${createdS}`, createdS),
  spec: { database: name },
  status: { phase },
});

it('counts the databases that are not ready', () => {
  const objects = [database('a', {}, 'True'), database('b', {}, 'False'), database('c', {})];
  expect(databaseMetrics(objects, 1e9)).toEqual({ unreadyDatabases: 2, backupOverdueSeconds: 0 });
});

it("measures an overdue backup from the database's last complete one, or from its creation", () => {
  const scheduled = database('a', { backups: { everySeconds: 100, keep: 1 } }, 'True');
  const overdue = (...backups) => databaseMetrics([scheduled, ...backups], 1e6).backupOverdueSeconds;
  expect(overdue()).toBe(900);
  expect(overdue(backup('a', 500, 'Complete'), backup('a', 900, 'Waiting'))).toBe(400);
  expect(overdue(backup('b', 950, 'Complete'))).toBe(900);
  expect(overdue(backup('a', 950, 'Complete'))).toBe(0);
});
