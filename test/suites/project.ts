/**
 * A user's project whose suites run inside the test's process, on a manual clock. Each seed takes one
 * second, so that a budget holds the same seeds on every machine.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { cellsOf } from '../../src/cli/suite/cells.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { quietContext } from '../../src/engine/context.ts';
import { merge } from '../../src/engine/merge.ts';
import { CHILD_PROCESSES } from '../../src/engine/pool/launcher.ts';
import { serializeError } from '../../src/engine/pool/serialized-error.ts';
import { shardOf } from '../../src/engine/suite/shard.ts';
import { suite } from '../../src/engine/suite.ts';
import { User } from '../cli/user.ts';
import { inlineWorkers } from '../inline-workers.ts';

/** A register. Its setting makes it lose writes or refuse everything, in a third of the seeds. */
const TARGET = `
import { valueCodec } from 'faultline';

export default {
  name: 'register',
  summary: 'a register',
  protocol: valueCodec(),
  nodeCount: 1,
  settings: {
    defect: { doc: 'what goes wrong', default: 'none', choices: ['none', 'forget', 'refuse'] },
    luck: { doc: 'the defect shows if this is 0', default: 0, simulated: [0, 1, 2] },
  },
  program(env) {
    const values = {};
    const defect = env.settings.luck === 0 ? env.settings.defect : 'none';
    return {
      onStart() {},
      onMessage(from, { id, f, key, value }) {
        if (defect === 'refuse') return env.send(from, { id, reply: { type: 'fail', error: 'unavailable' } });
        const old = values[key] ?? null;
        const isRejected = f === 'cas' && value[0] !== old;
        if (f !== 'read' && !isRejected && defect !== 'forget') values[key] = f === 'cas' ? value[1] : value;
        const ok = { type: 'ok', value: f === 'read' ? old : value };
        env.send(from, { id, reply: isRejected ? { type: 'fail', error: 'precondition-failed' } : ok });
      },
    };
  },
  clients: {
    register(env, node) {
      let id = 0;
      let done;
      return {
        invoke({ f, key, value }, callback) {
          done = callback;
          env.send(node, { id: ++id, f, key: String(key), value });
        },
        onMessage: (_, m) => m.id === id && done(m.reply),
        close() {},
      };
    },
  },
};`;

const SEED_MS = 1000;

/** Called with each simulated seed's job. An error that it returns is the outcome of the seed. */
export const beforeSeed = vi.fn();

/** The simulator stands in for `local`, and the engine treats it as a real deployment. */
class SimulatingCatalog extends Catalog {
  override async find(kind, name) {
    if (kind !== 'deployment' || name !== 'local') return super.find(kind, name);
    const found = await super.find(kind, 'sim');
    return { ...found, plugin: { ...found.plugin, name, deterministic: false } };
  }
}

function contextOf(signal) {
  const context = quietContext(signal);
  const { clock, launcher } = inlineWorkers();
  const start = (module, listener) => {
    // Trials must load the target as it is now, which only a new process does.
    if (!module.includes('seed-worker')) return CHILD_PROCESSES.start(module, listener);
    const onMessage = (message) => {
      if (message.kind === 'result') clock.advance(SEED_MS);
      listener.onMessage(message);
    };
    const worker = launcher.start(module, { ...listener, onMessage });
    const send = (message) => {
      const error = message.kind === 'job' && beforeSeed(message.job);
      if (error instanceof Error) onMessage({ kind: 'result', result: { error: serializeError(error) } });
      else if (!context.signal.aborted) worker.send(message);
    };
    return { ...worker, send };
  };
  const trackRun = () => ({ ...context.observer.trackRun(), end: () => clock.advance(SEED_MS) });
  const observer = { ...context.observer, trackRun };
  return {
    ...context,
    catalog: new SimulatingCatalog(),
    clock,
    observer,
    launcher: { workersMax: 1, start },
  };
}

export class Project extends User {
  constructor() {
    super({ 'target.mjs': TARGET, 'helper.mjs': '' });
  }

  path(...parts) {
    return path.join(this.dir, ...parts);
  }

  /** Writes `suite.yaml`. Each test is given as the fields that differ from a short fault-free one. */
  define(fields, ...tests) {
    const base = {
      targets: this.path('target.mjs'),
      nemeses: 'none',
      'time-limit': 1,
      rate: 150,
      concurrency: 2,
    };
    const all = tests.map((test) => ({ ...base, ...test }));
    this.write('suite.yaml', JSON.stringify({ name: 's', shrink: 0, ...fields, tests: all }));
    return this;
  }

  async suite({ out, shard, signal, resume = false, firstSeed, context = contextOf(signal), ...rest } = {}) {
    const given = await readSuite(this.path('suite.yaml'));
    const request = {
      ...given,
      runsDir: this.path('runs'),
      out: out && this.path(out),
      shard: shard === undefined ? null : shardOf(shard),
      night: 'mon',
      jobs: 1,
      resume,
      // Seeds derive from the cell's name, which has the random name of the directory in it.
      cellsOf: async (night) =>
        (await cellsOf({ suite: given, night, catalog: context.catalog })).map((cell) =>
          firstSeed === undefined ? cell : { ...cell, work: { ...cell.work, firstSeed } },
        ),
      ...rest,
    };
    return suite(request, context);
  }

  merge(shards, out) {
    const request = { shards: shards.map((each) => this.path(each)), runsDir: this.path('runs') };
    return merge({ ...request, out: this.path(out) }, quietContext());
  }

  lines(dir) {
    const text = readFileSync(path.resolve(this.dir, dir, 'results.jsonl'), 'utf8');
    return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  }
}
