/** The target files of 0.3.0, with each protocol, each ready-made role and manifests, load as they did. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { baseline, copyProject } from './baseline.ts';
import { targetFacts } from './observe.mjs';

const COMMIT = '3cd3832b';

it.each(Object.entries(baseline(COMMIT, 'target-files.json')))('%s loads', async (name, recorded) => {
  const { plugin } = await new Catalog().target(path.join(copyProject(COMMIT), name));
  expect(targetFacts(plugin)).toMatchObject(recorded);
});
