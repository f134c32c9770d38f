/** The releases' target files, with each protocol, each ready-made role and manifests, load as they did. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { baseline, copyProject } from './baseline.ts';
import { targetFacts } from './observe.mjs';

const FILES = ['3cd3832b', '08e85d8a'].flatMap((commit) =>
  Object.entries(baseline(commit, 'target-files.json')).map((entry) => [commit, ...entry]),
);

it.each(FILES)('%s: %s loads', async (commit, name, recorded) => {
  const { plugin } = await new Catalog().target(path.join(copyProject(commit), name));
  expect(targetFacts(plugin)).toMatchObject(recorded);
});
