/** The nodes of the current build start from the data directories that each release left. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { TestCluster } from '../../targets/shared/testing/test-cluster.ts';
import { CASES } from './node-data.mjs';

describe.each(['83dc679', '3f510be7'])('the data of %s', (commit) => {
  const packed = readFileSync(new URL(`released/${commit}/node-data.json.gz`, import.meta.url));
  const recorded = JSON.parse(gunzipSync(packed).toString());

  it.each(CASES)(
    'opens whole in $target under $workload',
    async ({ target: name, workload, settings, check }) => {
      const { plugin: target } = await new Catalog().target(name);
      const program = (env) => {
        for (const [file, content] of Object.entries(recorded[`${name} ${workload}`][env.id]))
          env.disk.write(file, 0, new Uint8Array(Buffer.from(content, 'base64')));
        return target.program(env);
      };
      const sim = new TestCluster({ ...target, program }, { workload, settings, seed: 2 });
      await sim.advance(4000);
      // The first client's name would continue the session of the client that wrote the data.
      sim.client('n1');
      const invoke = sim.client('n2');
      for (const [f, key, value, result] of check)
        expect(await invoke(f, key, value)).toMatchObject({ type: 'ok', value: result });
      expect(sim.logs.filter((line) => /damaged|failed|"tornBytes":[1-9]/.test(line))).toEqual([]);
    },
  );
});
