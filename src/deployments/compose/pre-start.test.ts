/** The jobs that stand for `pre_start` steps. */
import { expect, it } from 'vitest';
import { nextVersionOf } from './faults/next-version.ts';
import { isolate } from './isolation.ts';
import { replicasOf } from './model.ts';
import { withPreStartJobs } from './pre-start.ts';

const project = (db, others = {}) => withPreStartJobs({ name: 'shop', services: { db, ...others } });
const isolated = (model) =>
  isolate(model, { directory: '/no/project', share: [], empty: [], neighbors: [], usedSubnets: [] });

it('runs a step once for all replicas, from the image that the service builds', () => {
  const model = project({ build: { context: '/no/project' }, scale: 2, pre_start: [{ command: ['a'] }] });
  expect(replicasOf(model).filter(({ isJob }) => isJob)).toMatchObject([{ id: 'db-pre-start-1' }]);
  const { builds, modelWith } = isolated(model);
  expect(modelWith('').services['db-pre-start-1'].image).toBe(builds.services.db.image);
});

it("upgrades only the steps that use the service's image", async () => {
  const model = project({ image: 'db:1', pre_start: [{ image: 'tools' }, {}] });
  expect((await nextVersionOf({ db: 'db:2' }, { model })).services).toEqual(['db', 'db-pre-start-2']);
});

it.each([
  ['"db-pre-start-1" is privileged', { privileged: true }, {}],
  ['has "a_future_field"', { a_future_field: 1 }, {}],
  ['has "per_replica"', { per_replica: true }, {}],
  ['is the name of a service', {}, { 'db-pre-start-1': {} }],
])('rejects a step: %s', (message, step, others) => {
  expect(() => isolated(project({ image: 'db', pre_start: [step] }, others))).toThrow(message);
});
