/** Target settings: randomized in the simulator, and overridable by the user. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { TUNED } from './modules.ts';
import { BRIEF, found } from './tuned-runs.ts';

const user = new InProcessUser({
  'tuned.ts': TUNED,
  'ci.yaml': 'set: { segmentBytes: 128, reads: lease }\nseed: 1\ntime-limit: 1\n',
});

describe.concurrent('settings', () => {
  it('are sampled from the seed in the simulator, identically for all nodes and clients', async () => {
    const drawn = new Set<unknown>();
    for (let seed = 0; seed < 8; seed++) {
      const answer = await user.runJson(`test ./tuned.ts -s ${seed} ${BRIEF}`);
      const { settings } = answer.scenario as { settings: Record<string, { value: number }> };
      expect(settings).toEqual({
        segmentBytes: { value: expect.any(Number), by: 'seed' },
        reads: { value: 'index', by: 'target' },
      });
      expect(found(answer)).toEqual([`${settings.segmentBytes!.value} index`]);
      expect(answer.reproduce).not.toContain('--set');
      drawn.add(settings.segmentBytes!.value);
    }
    expect(drawn.size).toBeGreaterThan(1);
  });

  it('can be overridden, and appear in the reproduce command', async () => {
    const answer = await user.runJson(
      `test ./tuned.ts -s 1 --set segmentBytes=99 --set reads=lease ${BRIEF}`,
    );
    expect(found(answer)).toEqual(['99 lease']);
    expect(answer.reproduce).toContain('--set segmentBytes=99,reads=lease');
    expect((await user.runJson(`replay ${answer.run}`)).comparison).toMatchObject({ sameTrace: true });
  });

  it('can come from a file, and apply to a soak too', async () => {
    expect(found(await user.runJson(`test ./tuned.ts --config ci.yaml ${BRIEF}`))).toEqual(['128 lease']);
    const { seeds } = await user.runJson(`soak ./tuned.ts --seeds 2 --set reads=lease -k ${BRIEF}`);
    for (const { reproduce } of seeds as { reproduce: string }[])
      expect(reproduce).toMatch(/--set reads=lease --/);
  });

  it.each([
    ['segmentByte=1', /unknown setting of tuned "segmentByte"; did you mean "segmentBytes"\?/],
    ['segmentBytes', /--set must be NAME=VALUE, not "segmentBytes"/],
    ['segmentBytes=many', /--set segmentBytes must be a number of at least 16, not "many"/],
    ['segmentBytes=15', /--set segmentBytes must be a number of at least 16, not "15"/],
    ['segmentBytes=', /--set segmentBytes must be a number of at least 16, not ""/],
    ['reads=quorum', /--set reads must be one of index, lease, not "quorum"/],
  ])('are rejected with a one-line error: %s', async (words, sentence) => {
    const { exitCode, stderr } = await user.run(`test ./tuned.ts --set ${words}`);
    expect(stderr).toMatch(sentence);
    expect(exitCode).toBe(254);
  });
});
