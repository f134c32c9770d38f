import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { findingsOf } from '../text/explain/explanation.ts';
import { otherChanges } from './counterfactuals.ts';
import { explain } from './explain.ts';
import type { RecordedReplay } from './recorded-replay.ts';

const RUN = {
  scenario: { seed: 1, concurrency: 1 },
  plan: { ops: [{ thread: -1, timeNs: 4e8, f: 'kill', value: { nodes: ['n1'] } }], endNs: 1e9 },
} as unknown as Reproduction;
const REPLAY: RecordedReplay = {
  history: new History(),
  lines: [],
  messages: [{ number: 1, from: 'n1', to: 'n2', sentNs: 0, arrivesNs: 1, message: {} }],
  events: [],
  faults: [],
  witness: [],
  valid: false,
};

/** The run fails if it has the kill, and it is kept until `decidedNs`. */
async function findings(replaysMax: number, decidedNs = 3e8): Promise<string[]> {
  let left = replaysMax;
  const observe = async (runs: readonly Reproduction[]) =>
    runs
      .filter(() => left-- > 0)
      .map((run) => {
        const fails = run.plan.ops.length > 0 && (run.scenario.forks?.[0]?.atNs ?? Infinity) > decidedNs;
        return { fails, provenNs: 0, witness: [], traceHash: JSON.stringify(run) };
      });
  const trials = {
    observe,
    tryAll: async (runs: readonly Reproduction[]) => (await observe(runs)).map(({ fails }) => fails),
    firstFailing: async () => null,
    get isOver() {
      return left <= 0;
    },
  };
  const pairs = [{ begin: 'kill', end: 'start' }];
  return findingsOf(
    await explain({ reproduction: RUN, pairs, trials, replay: REPLAY, record: async () => REPLAY }),
  );
}

it('does not say that the failure becomes likely in the first millisecond', async () => {
  expect((await findings(Infinity, 0)).join('\n')).not.toContain('becomes likely');
});

it('finds the necessary fault, and the millisecond that decides the failure', async () => {
  const text = (await findings(Infinity)).join('\n');
  expect(text).toContain(
    'The fault kill on n1 at 0.400 s is necessary: 30/30 reruns fail with it, 0/30 without.',
  );
  expect(text).toMatch(/becomes likely between 0\.(299|300) s and 0\.30[01] s/);
  expect(text).toContain('None of 1 message between nodes is decisive');
});

it.each([0, 45, 75, 200])('concludes nothing from what %i replays could not measure', async (replays) => {
  const text = (await findings(replays)).join('\n');
  expect(text).not.toMatch(/\/0\b|becomes likely|decisive|shifted/);
  expect(text.includes('is necessary')).toBe(replays >= 90);
  expect(text).toContain('The budget ran out');
});

it('does not shift a fault past its heal', () => {
  const ops = [...RUN.plan.ops, { thread: -1, timeNs: 4.2e8, f: 'start' }];
  const input = {
    reproduction: { ...RUN, plan: { ...RUN.plan, ops } },
    pairs: [{ begin: 'kill', end: 'start' }],
  };
  const shifts = otherChanges(input, [], []).flatMap((change) =>
    change.kind === 'moved' ? change.byMs : [],
  );
  expect([Math.min(...shifts), Math.max(...shifts)]).toEqual([-300, 10]);
});
