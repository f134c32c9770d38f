/** Target settings: randomized in the simulator, defaults elsewhere, and overridable by the user. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { TUNED } from './modules.ts';
import type { JsonOutput } from './user.ts';

const user = new InProcessUser({
  'tuned.ts': TUNED,
  'ci.yaml': 'set: { segmentBytes: 128, reads: lease }\nseed: 1\ntime-limit: 1\n',
});
const BRIEF = '-t 0.3 --recovery 0.1 --no-report';

/** The distinct settings that nodes and clients saw in their `Env`. */
function found({ run }: JsonOutput): unknown[] {
  const directory = path.join(run, 'logs');
  const lines = readdirSync(directory).flatMap((name) =>
    readFileSync(path.join(directory, name), 'utf8').split('\n'),
  );
  const tuned = lines.filter((line) => line.includes('tuned') && line.includes('segmentBytes'));
  expect(tuned.length).toBeGreaterThan(2);
  return [
    ...new Set(tuned.map((line) => /"segmentBytes":(\d+),"reads":"(\w+)"/.exec(line)?.slice(1).join(' '))),
  ];
}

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

  it('have their default values in a real deployment', async () => {
    expect(found(await user.runJson(`test ./tuned.ts --on local ${BRIEF}`))).toEqual(['65536 index']);
  });

  it('can be overridden in any deployment, and appear in the reproduce command', async () => {
    for (const on of ['sim', 'local']) {
      const words = `test ./tuned.ts -s 1 --on ${on} --set segmentBytes=99 --set reads=lease ${BRIEF}`;
      const answer = await user.runJson(words);
      expect(found(answer)).toEqual(['99 lease']);
      expect(answer.reproduce).toContain('--set segmentBytes=99,reads=lease');
      const { comparison } = await user.runJson(`replay ${answer.run}`);
      expect(comparison).toEqual(on === 'sim' ? expect.objectContaining({ sameTrace: true }) : null);
    }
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
