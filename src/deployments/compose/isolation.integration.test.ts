import { mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { project, READ_ONLY } from './testing/isolated-project.ts';

it('bind mounts never lead to a socket, unless it is shared', async () => {
  const { directory, bind, isolated } = project();
  mkdirSync(join(directory, 's'));
  const server = createServer();
  await new Promise((resolve) => server.listen(join(directory, 's/api'), resolve));
  onTestFinished(() => void server.close());
  const model = { services: { db: { volumes: [bind('s/api', READ_ONLY)] } } };
  expect(() => isolated(model)).toThrow(/"db" mounts \.\/s\/api, which is a socket.*--set share=\.\/s\/api /);
  expect(isolated(model, { share: ['./s'] }).services.db.volumes).toEqual(model.services.db.volumes);
  expect(isolated({ services: { db: { volumes: [bind('s', READ_ONLY)] } } }).plan.sources).toEqual([
    `${directory}/s`,
  ]);
});
