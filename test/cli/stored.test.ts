/** Commands on stored runs and on bare history files. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

const LINES = {
  good: [
    '{"type":"invoke","process":0,"f":"write","value":1,"time":1}',
    '{"type":"ok","process":0,"f":"write","value":1,"time":2}',
    '{"type":"invoke","process":1,"f":"read","value":null,"time":3}',
    '{"type":"ok","process":1,"f":"read","value":1,"time":4}',
  ],
  stale: [
    '{"type":"invoke","process":0,"f":"write","value":1,"time":1}',
    '{"type":"ok","process":0,"f":"write","value":1,"time":2}',
    '{"type":"invoke","process":1,"f":"read","value":null,"time":3}',
    '{"type":"ok","process":1,"f":"read","value":null,"time":4}',
  ],
};

describe.concurrent('a history file', () => {
  const user = new InProcessUser({
    'good.jsonl': LINES.good.join('\n'),
    'stale.jsonl': LINES.stale.join('\n'),
  });

  it('is checked as a register', async () => {
    const answer = await user.runJson('check good.jsonl --checker linearizable --model cas-register');
    expect(answer).toMatchObject({
      valid: true,
      checker: 'linearizable',
      anomalies: [],
      lines: 4,
      exitCode: 0,
    });
    expect(answer.elapsedMs).toBeTypeOf('number');
  });

  it('is invalid with the operations that contradict each other', async () => {
    const answer = await user.runJson('check stale.jsonl');
    expect(answer).toMatchObject({ valid: false, run: null, exitCode: 1 });
    expect(answer.anomalies).toMatchObject([
      { checker: 'linearizable', type: 'nonlinearizable', ops: [0, 2] },
    ]);
  });
});

describe('a whole run', () => {
  const user = new InProcessUser();
  beforeAll(
    async () =>
      void (await user.run('test raft --nemesis kill -t 3 -r 50 --recovery 1 --nemesis-interval 0.5 -s 2')),
  );

  it('reports a replay that diverges from the stored run', async () => {
    const result = path.join('runs', user.runs()[0]!, 'result.json');
    const stored = JSON.parse(user.read(result));
    user.write(result, JSON.stringify({ ...stored, traceHash: '0123456789abcdef' }));
    const { exitCode, stdout } = await user.run('replay latest');
    expect(stdout).toMatch(/but 0123456789abcdef is stored; replays agree with each other, so .* changed/);
    expect(exitCode).toBe(0);
  });

  it('is replayed from its history if its plan is missing', async () => {
    rmSync(path.join(user.dir, 'runs', user.runs()[0]!, 'plan.json'));
    const answer = await user.runJson('replay latest --save');
    expect(answer).toMatchObject({ valid: true });
    expect(answer.run).not.toBe(answer.replayOf);
    expect(user.runs()).toHaveLength(2);
  });
});
