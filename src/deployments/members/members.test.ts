/** The membership operator, in a simulated cluster with scripted responses. */
import { expect, it } from 'vitest';
import type { Effect } from '../../core/cluster.ts';
import type { Eventual } from '../../core/eventual.ts';
import type { Completion } from '../../core/history/op.ts';
import { valueCodec } from '../../env/wire/value-codec.ts';
import type { Target } from '../../target/target.ts';
import { SimCluster } from '../sim/cluster.ts';

/** The system's response to its nth request, a few milliseconds later; null for none. */
type Answers = (n: number, request: string) => Completion['type'] | null;

const ANSWER_MS = 10;

class Stage {
  /** Each request, such as `LEAVE n3 via n1`, with its time in milliseconds. */
  readonly requests: [atMs: number, request: string][] = [];
  readonly cluster: SimCluster;

  constructor(answers: Answers) {
    const target: Target = {
      name: 'told',
      summary: 'does as the test says',
      protocol: valueCodec(),
      nodeCount: 5,
      program: () => ({ onStart() {}, onMessage() {} }),
      clients: {},
      membership: (env, via) => ({
        invoke: ({ f, value }, done) => {
          const request = `${f} ${value}`;
          const answer = answers(this.requests.length, request);
          this.requests.push([this.#nowMs, `${request} via ${via}`]);
          if (answer !== null) env.after(ANSWER_MS, () => done({ type: answer }));
        },
        onMessage() {},
        close() {},
      }),
    };
    this.cluster = new SimCluster({
      target: { ...target, kind: 'env' },
      targetPath: '',
      bundle: async () => {},
      settings: {},
      workload: 'none',
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
      concurrency: 1,
      seed: 1,
      needs: [],
      runDir: '',
      onLog: () => {},
    });
  }

  get members() {
    return this.cluster.faults.members!;
  }

  get #nowMs(): number {
    return Math.round(this.cluster.time.nowNs() / 1e6);
  }

  /** The effect and its time. */
  async effect(eventual: Eventual<Effect>): Promise<[atMs: number, effect: Effect]> {
    let found: [number, Effect] | undefined;
    eventual((effect) => {
      found = [this.#nowMs, effect];
    });
    await this.cluster.time.runUntil(() => found !== undefined);
    return found!;
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    this.cluster.world.wakeAt(endMs * 1e6, () => {});
    await this.cluster.time.runUntil(() => this.#nowMs >= endMs);
  }
}

it('applies changes one at a time, and reports their durations', async () => {
  const stage = new Stage(() => 'ok');
  expect(await stage.effect(stage.members.leave(['n3', 'n1'], 1000))).toEqual([
    20,
    { count: 2, evidence: { left: ['n3', 'n1'], tookMs: 20 } },
  ]);
  expect(stage.members.away).toEqual(['n3', 'n1']);
  expect(await stage.effect(stage.members.join(['n1', 'n2', 'n3'], 1000))).toEqual([
    40,
    { count: 0, evidence: { joined: ['n1', 'n3'], tookMs: 20 } },
  ]);
  expect(stage.members.away).toEqual([]);
  expect(stage.requests).toEqual([
    [0, 'leave n3 via n1'],
    [10, 'leave n1 via n4'],
    [20, 'join n1 via n4'],
    [30, 'join n3 via n5'],
  ]);
});

it('retries through other nodes until the change is done', async () => {
  const stage = new Stage((n) => (['fail', null, 'info', 'ok'] as const)[n]!);
  const [atMs, { count }] = await stage.effect(stage.members.leave(['n1'], 5000));
  expect({ atMs, count }).toEqual({ atMs: 2180, count: 1 });
  expect(stage.requests).toEqual([
    [0, 'leave n1 via n2'],
    [60, 'leave n1 via n3'],
    [2110, 'leave n1 via n4'],
    [2170, 'leave n1 via n5'],
  ]);
});

it('returns in time, continues in the background, and reports the result later', async () => {
  const stage = new Stage((n) => (n < 2 ? 'fail' : 'ok'));
  expect(await stage.effect(stage.members.leave(['n1'], 30))).toEqual([
    30,
    { count: 0, evidence: { unanswered: ['n1'] } },
  ]);
  expect(stage.members.away).toEqual([]);
  await stage.pass(500);
  expect(stage.members.away).toEqual(['n1']);
  const [, effect] = await stage.effect(stage.members.join(['n1'], 1000));
  expect(effect).toEqual({ count: 1, evidence: { left: ['n1'], joined: ['n1'], tookMs: 130 } });
});

it('finishes a change before requesting the opposite one', async () => {
  const stage = new Stage((n) => (n < 2 ? null : 'ok'));
  await stage.effect(stage.members.leave(['n1'], 30));
  expect(await stage.effect(stage.members.join(['n1'], 100))).toEqual([
    130,
    { count: 0, evidence: { unanswered: ['n1'] }, error: 'timeout' },
  ]);
  const [, effect] = await stage.effect(stage.members.join(['n1', 'n2'], 5000));
  expect(effect).toMatchObject({ count: 1, evidence: { left: ['n1'], joined: ['n1'] } });
  expect(stage.requests.map(([, request]) => request)).toEqual([
    'leave n1 via n2',
    'leave n1 via n3',
    'leave n1 via n4',
    'join n1 via n5',
  ]);
});

it("survives an exception in the target's client", async () => {
  let isBroken = true;
  const stage = new Stage(() => {
    if (!isBroken) return 'ok';
    isBroken = false;
    throw new Error('broken');
  });
  const [, { count }] = await stage.effect(stage.members.leave(['n1'], 1000));
  expect(count).toBe(1);
});
