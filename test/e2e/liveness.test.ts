/** Liveness is checked in runs without faults, and raises no false alarm for the bundled systems. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { Catalog, resolveScenario, run } from '../contract/compiled.ts';
import { scaled } from '../tiers.ts';

/** A one-node register that executes `trouble` from its twentieth request on. */
function register(trouble: string): string {
  return `
import { valueCodec } from 'faultline';
export default {
  name: 'register', summary: 'a register that stops responding', protocol: valueCodec(), nodeCount: 1,
  program(env) {
    const values = new Map();
    let requests = 0;
    return {
      onStart() {},
      onMessage(from, { id, f, key, value }) {
        if (++requests >= 20) { ${trouble} }
        const old = values.get(key) ?? null;
        const ok = f !== 'cas' || value[0] === old;
        if (ok && f !== 'read') values.set(key, f === 'cas' ? value[1] : value);
        env.send(from, { id, ok, value: f === 'read' ? old : value });
      },
    };
  },
  clients: {
    register(env, node) {
      let id = 0;
      let respond;
      return {
        invoke({ f, key, value }, done) {
          respond = done;
          env.send(node, { id: ++id, f, key, value });
        },
        onMessage(_, { id: replyId, ok, value }) {
          if (replyId === id) respond(ok ? { type: 'ok', value } : { type: 'fail', error: 'precondition-failed' });
        },
        close() {},
      };
    },
  },
};`;
}

describe('without any fault', { timeout: 120_000 }, () => {
  const user = new User({
    'mute.mjs': register('return;'),
    'mute-writes.mjs': register("if (f === 'write') return;"),
    'spinning.mjs': register('for (;;);'),
  });

  it.each([
    ['mute.mjs -t 60', 1, /availability: no response for .* with no fault active/],
    ['mute.mjs -t 3', 2, /availability: no response after .* too soon to prove an outage/],
    ['mute-writes.mjs -t 60 -c 20', 1, /availability: write got no response/],
    ['spinning.mjs --on local -t 4 --recovery 2 --op-timeout 0.5', 1, /availability: no response/],
  ])('test %s exits with %i', async (words, exitCode, reason) => {
    const result = await user.runJson(`test ./${words} --seed 1 --no-report`);
    expect(result.reasons).toContainEqual(expect.stringMatching(reason));
    expect(result.exitCode).toBe(exitCode);
  });
});

const catalog = new Catalog();
const TARGETS = ['cache', 'crdt', 'kv', 'lab', 'limiter', 'log', 'operator', 'raft', 'scheduler', 'stream'];
const pairs = await Promise.all(
  TARGETS.map(async (target) =>
    Object.keys((await catalog.target(target)).plugin.clients).map((workload) => ({ target, workload })),
  ),
);
const OVERLOAD = [{ target: 'limiter', workload: 'goodput' }];

it.each(scaled(OVERLOAD, pairs.flat()))(
  '$target is live under the workload $workload',
  { timeout: 120_000 },
  async ({ target, workload }) => {
    const scenario = await resolveScenario({ target, workload, seed: 1, timeLimitS: 15 }, catalog);
    const { results } = await run({ scenario, catalog });
    expect(results.find(({ checker }) => checker === 'availability')).toMatchObject({ valid: true });
  },
);
