/** `faultline explain` on planted bugs: counterfactuals, suspects and the nearest passing run. */
import { beforeAll, describe, expect, it } from 'vitest';
import { User } from './user.ts';

const TIMEOUT_MS = 1_200_000;
/** Enough time for every step, so that the results do not depend on the machine. */
const NO_HURRY = '--budget 3600';

interface Explained {
  readonly counterfactuals: readonly object[];
  readonly suspects: readonly { readonly name: string; readonly evidence: string }[];
  readonly basis: string;
  readonly curve: readonly object[];
  readonly decided: { readonly fromMs: number; readonly toMs: number } | null;
  readonly twin: { readonly partsMs: number; readonly sentences: readonly string[] } | null;
  readonly story: { readonly rows: readonly { readonly atMs: number }[] };
}

interface ExplainedReal extends Explained {
  readonly realRun: string;
  readonly around: readonly { readonly kind: string }[];
  readonly search: { readonly found: string };
}

describe('the counterfactuals of a stale read', () => {
  const user = new User();
  let run: string;
  let explained: Explained;

  beforeAll(async () => {
    // In this seed a client reads a stale value, and only with some latencies.
    const faults = '--nemesis partition --nemesis-targets leader --nemesis-interval 1';
    await user.runJson(`test raft --bug stale-read ${faults} -t 20 --seed 1 --no-report`);
    run = `runs/${user.runs()[0]}`;
    explained = (await user.runJson(`explain ${run} ${NO_HURRY}`)) as unknown as Explained;
  }, TIMEOUT_MS);

  it('are measured over time, but not for the faults that shrinking has proved necessary', () => {
    const { counterfactuals, curve, decided } = explained;
    expect(counterfactuals).toEqual([]);
    // With its whole prefix, the run is identical to the failing one.
    expect(curve.at(-1)).toMatchObject({ failing: 30, futures: 30 });
    expect(decided!.toMs).toBeGreaterThan(decided!.fromMs);
  });

  it('name no suspect, because a patch can only disable reads', () => {
    expect(explained.suspects).toEqual([]);
    expect(explained.basis).toMatch(/^No suspect was identified/);
  });

  it('include a passing run with another response', () => {
    const { twin, story } = explained;
    const [change, ...answers] = twin!.sentences;
    expect(change).toMatch(/^The nearest passing run is identical up to [\d.]+ s/);
    expect(answers.join()).toMatch(/^"read key \d+" of process \d+ gets ok \d+ there, and ok/);
    expect(twin!.partsMs).toBeLessThan(story.rows.at(-1)!.atMs);
  });

  it('come from a simulated run if the failing one was real', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const scenario = JSON.parse(user.read(run, 'scenario.json')) as object;
    user.write(`${run}/scenario.json`, JSON.stringify({ ...scenario, on: 'local' }));
    const real = (await user.runJson(`explain ${run} --budget 300`)) as unknown as ExplainedReal;
    expect(real.realRun).toContain(run);
    expect(real.around.map(({ kind }) => kind)).toContain('result');
    expect(real.search.found).not.toContain(run);
    expect(real.twin).not.toBeNull();
  });
});
