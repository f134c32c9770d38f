/** Records what a release stores for `node-data.mjs`: `node record-node-data.mjs BUILT_RELEASE COMMIT`. */
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { casesOf, idOf, nameOf, UNCHANGED } from './node-data.mjs';

const [release, commit] = process.argv.slice(2);
const at = (file) => pathToFileURL(path.resolve(release, 'dist/targets', file));
const isFirst = existsSync(at('shared/testing/stage.js'));
const { Stage, TestCluster = Stage } = await import(
  at(`shared/testing/${isFirst ? 'stage' : 'test-cluster'}.js`)
);

const recorded = { responses: {} };
for (const each of casesOf(commit)) {
  const { target: name, workload, settings, store, check, files: expected } = each;
  const target = (await import(at(`${name}/index.js`))).default;
  const disks = {};
  const program = (env) => {
    disks[env.id] = env.disk;
    return target.program(env);
  };
  const factories = { ...target.clients, operator: target.operator };
  let client = workload;
  const clients = { [workload]: (env, node) => factories[client](env, node) };
  const sim = new TestCluster({ ...target, program, clients }, { workload, settings });
  const advance = (ms) => (isFirst ? sim.pass(ms) : sim.advance(ms));
  await advance(3000);
  const repeated = check.filter((step) => step[3] === UNCHANGED).map((step) => idOf(name, step));
  let invoke = sim.client('n2');
  for (const step of store)
    if (typeof step === 'number') await advance(step);
    else if (typeof step === 'string') {
      client = step;
      invoke = sim.client('n2');
    } else {
      const { type, value } = await invoke(...step);
      const id = idOf(name, step);
      if (type !== 'ok') throw new Error(`${id} has failed`);
      if (repeated.includes(id)) recorded.responses[id] = value;
    }
  await advance(300);
  const nodes = {};
  for (const [id, disk] of Object.entries(disks)) {
    nodes[id] = {};
    disk.list((_, files) => {
      for (const file of files)
        disk.read(file, (_, bytes) => {
          nodes[id][file] = Buffer.from(bytes).toString('base64');
        });
    });
  }
  await advance(100);
  const names = Object.values(nodes).flatMap(Object.keys);
  if (expected && !names.some((file) => expected.test(file)))
    throw new Error(`${nameOf(each)} has left no file like ${expected}, but ${names.join(' ')}`);
  recorded[nameOf(each)] = nodes;
}
writeFileSync(
  new URL(`released/${commit}/node-data.json.gz`, import.meta.url),
  gzipSync(JSON.stringify(recorded)),
);
