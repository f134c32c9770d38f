/** The next version of a directory is built from the files that Compose selects. It needs no engine. */
import { mkdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findCompose, readModel } from '../../src/deployments/compose/cli.ts';
import { nextVersionOf } from '../../src/deployments/compose/faults/next-version.ts';
import { InProcessUser } from '../cli/in-process.ts';

const program = await findCompose().catch(() => undefined);
const BASE = 'services: { api: { image: "api:1" }, db: { image: "db:1" } }';
const db = (tag) => `services: { db: { image: "db:${tag}" } }`;

describe.runIf(program)(program ? 'an upgrade' : 'NOT TESTED, Compose is not installed: an upgrade', () => {
  it.each([
    [
      '.env',
      { '.env': 'TAG=2\nCOMPOSE_FILE="sub/a.yaml:b.yaml"', 'sub/a.yaml': BASE, 'b.yaml': db('$TAG') },
      {},
    ],
    ['the target', { 'b.yaml': db(2) }, { COMPOSE_FILE: 'compose.yaml,b.yaml', COMPOSE_PATH_SEPARATOR: ',' }],
    ['Compose', { 'compose.override.yml': db(2), 'compose.override.yaml': db(3) }, {}],
  ])('keeps the files that %s selects', async (_, files, environment) => {
    const user = new InProcessUser({
      'compose.yaml': BASE,
      'next.yaml': 'services: { api: { image: "api:2" } }',
    });
    mkdirSync(`${user.dir}/sub`);
    for (const [name, text] of Object.entries(files)) user.write(name, text);
    const source = { files: [], directory: user.dir, environment };
    const model = await readModel(program, source);
    const next = await nextVersionOf(`${user.dir}/next.yaml`, { program, source, model });
    expect([next.services, next.model.services.db.image]).toEqual([['api'], 'db:2']);
  });
});
