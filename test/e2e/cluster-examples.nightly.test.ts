/** Each example in `examples/clusters` forms its cluster in the simulator, and serves a short load. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { runInCheckout } from '../cli/in-checkout.ts';
import { isInstalled } from '../installed.ts';
import { titled } from '../titled.ts';

const DIRECTORY = new URL('../../examples/clusters/', import.meta.url);
const EXAMPLES = [
  'consul.yaml',
  'etcd-grpc.yaml',
  'etcd.yaml',
  'opensearch.yaml',
  'patroni.yaml',
  'syncobj.yaml',
];
const RUN_MS_MAX = 1_200_000;

it('every example is listed', () => {
  const files = readdirSync(DIRECTORY).filter((name) => name.endsWith('.yaml'));
  expect(files.sort()).toEqual(EXAMPLES);
});

for (const name of EXAMPLES) {
  const { install } = parse(readFileSync(new URL(name, DIRECTORY), 'utf8'));
  const missing = install.programs.find((program) => !isInstalled(program));
  const obstacle = whyNoAddon() ?? (missing && `it needs ${missing}`);
  it.skipIf(obstacle)(
    titled(`${name} is valid without faults`, obstacle),
    { timeout: RUN_MS_MAX },
    async () => {
      const { exitCode, stdout, stderr } = await runInCheckout(
        `test examples/clusters/${name} --on sim --nemesis none -t 3 -r 10 --seed 1 --no-report`,
      );
      expect(exitCode, stdout + stderr).toBe(0);
    },
  );
}
