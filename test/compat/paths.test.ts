/** Version 0.1.0 documented option files under `targets/foreign`, and shipped their targets there. */

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { InProcessUser } from '../cli/in-process.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const ETCD = path.join(ROOT, 'targets/foreign/etcd');
/** The deployment has no hosts, which is noticed only after every file has been read. */
const ALL_READ = /name its hosts/;

it.each([
  `--config ${ETCD}/findings/locks.yaml`,
  `etcd --schedule ${ETCD}/pauses.yaml`,
  `etcd --config copy.yaml`,
])('test %s finds its files', async (options) => {
  const user = new InProcessUser();
  user.write('copy.yaml', `schedule: ${path.relative(user.dir, ETCD)}/pauses.yaml\n`);
  const { stderr } = await user.run(`test ${options} --on ssh`);
  expect(stderr).toMatch(ALL_READ);
  expect(stderr).not.toContain('cannot read');
});

it('a shipped target loads from its former path', async () => {
  const { plugin } = await new Catalog().target(path.join(ROOT, 'dist/targets/foreign/etcd/index.js'));
  expect(plugin.name).toBe('etcd');
});
