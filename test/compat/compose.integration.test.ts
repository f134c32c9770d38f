/** The releases' Compose projects, with every field of `x-faultline`, load as they did, without an engine. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { baseline, copyProject } from './baseline.ts';
import { targetFacts } from './observe.mjs';

const PROJECTS = ['3870c82a', '3cd3832b'].flatMap((commit) =>
  Object.entries(baseline(commit, 'compose.json')).map((entry) => [commit, ...entry]),
);
const program = await findCompose().catch(() => undefined);

describe.runIf(program)(program ? 'Compose' : 'NOT TESTED, Compose is not installed', () => {
  it.each(PROJECTS)('%s: %s loads', async (commit, name, recorded) => {
    const { plugin } = await new Catalog().target(path.join(copyProject(commit), name));
    expect(targetFacts(plugin)).toMatchObject(recorded);
  });
});
