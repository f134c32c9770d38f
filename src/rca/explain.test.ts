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
function findings(replaysMax: number, decidedNs = 6e8, isMinimal = false): Promise<string[]> {
  const isFailing = (run) =>
    run.plan.ops.length > 0 && (run.scenario.forks?.[0]?.atNs ?? Infinity) > decidedNs;
  return findingsWith(isFailing, replaysMax, isMinimal);
}

async function findingsWith(isFailing, replaysMax: number, isMinimal: boolean): Promise<string[]> {
  let left = replaysMax;
  const observe = async (runs: readonly Reproduction[]) =>
    runs
      .filter(() => left-- > 0)
      .map((run) => ({ fails: isFailing(run), provenNs: 0, witness: [], traceHash: JSON.stringify(run) }));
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
    await explain({
      reproduction: RUN,
      isMinimal,
      pairs,
      trials,
      replay: REPLAY,
      record: async () => REPLAY,
    }),
    'budget',
  );
}

it('states one rate for a fault, and none for the time before it', async () => {
  const all = await findings(Infinity, 3e8);
  expect(all.filter((line) => /\/30|Timing/.test(line))).toEqual([
    'The fault kill on n1 at 0.400 s is necessary: with random timing from then on, 30/30 reruns fail with it, and 0/30 without it.',
  ]);
});

it('spends no reruns on whether a minimal run needs its fault', async () => {
  const all = await findings(Infinity, 3e8, true);
  expect(all.join('\n')).not.toContain('is necessary');
  expect(all).toContainEqual(
    expect.stringMatching(/^The shrunk run still fails if kill on n1 .* is shifted/),
  );
  // The baseline and the curve take 300 replays, and the other changes 15. Testing the fault would take 60.
  const isComplete = async (isMinimal) => !(await findings(330, 3e8, isMinimal)).join().includes('budget');
  expect([await isComplete(true), await isComplete(false)]).toEqual([true, false]);
});

it('finds the millisecond that decides the failure', async () => {
  expect((await findings(Infinity)).slice(0, 2)).toEqual([
    'Shrinking has made the timing tight: with other latencies, 0/30 reruns fail. That does not mean that the bug is a race.',
    expect.stringMatching(/^Timing matters most between 0\.(599|600) s and 0\.60[01] s/),
  ]);
});

it.each([0, 45, 75, 200])('concludes nothing from what %i replays could not measure', async (replays) => {
  const text = (await findings(replays, 3e8)).join('\n');
  expect(text).not.toMatch(/\/0\b|Timing matters|is lost|shifted/);
  expect(text.includes('is necessary')).toBe(replays >= 90);
  expect(text).toContain('the budget ran out');
});

it.each([70, Infinity])(
  'finds a need for wrong clocks with %d replays, and says so once',
  async (replays) => {
    const all = await findingsWith(({ scenario }) => !scenario.whatIf?.trueClocks, replays, true);
    expect(all.filter((line) => line.includes('clocks'))).toEqual([
      'If all clocks are correct, 0/30 reruns fail instead of 30/30.',
      expect.stringMatching(/^Even without a clock fault/),
    ]);
  },
);

it('does not blame clocks that only disturb the timing of the exact run', async () => {
  const isFailing = ({ scenario }) => scenario.forks !== undefined || !scenario.whatIf?.trueClocks;
  expect((await findingsWith(isFailing, Infinity, true)).join()).not.toContain('clocks');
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
