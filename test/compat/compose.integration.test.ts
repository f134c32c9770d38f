/** A Compose project of 0.2.0, with every field of `x-faultline`, loads as it did. It needs no engine. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { baseline, copyProject } from './baseline.ts';
import { composeFacts } from './observe.mjs';

const COMMIT = '3870c82a';
const program = await findCompose().catch(() => undefined);

describe.runIf(program)(program ? COMMIT : `NOT TESTED, Compose is not installed: ${COMMIT}`, () => {
  it.each(Object.entries(baseline(COMMIT, 'compose.json')))('%s loads', async (name, recorded) => {
    const { plugin } = await new Catalog().target(path.join(copyProject(COMMIT), name));
    expect(composeFacts(plugin)).toMatchObject(recorded);
  });
});
