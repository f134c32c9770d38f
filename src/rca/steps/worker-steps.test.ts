import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { workerSteps } from './worker-steps.ts';

function found(texts, invocation = {}) {
  const history = History.of([
    { type: 'invoke', process: 0, f: 'submit', value: 1, timeNs: 0, ...invocation },
  ]);
  const steps = texts.map((text, order) => {
    const [, title, body, response] = /^((?:\[\d+\] )?\S+) ?(.*?)(?: ⇒ (.*))?$/.exec(text);
    return { kind: 'message', lanes: ['worker', 'db'], atMs: 1, order, title, body, response };
  });
  const marked = workerSteps(steps, history, new Set([0]));
  return texts.filter((_, i) => marked.has(steps[i]));
}

it('finds a short id only where an id is expected', () => {
  const withId = [
    '[5] SELECT id FROM jobs ⇒ (1)',
    '[5] DELETE FROM jobs WHERE id = $1 [1] ⇒ DELETE 1',
    'BRPOP jobs 5 ⇒ [jobs, 1]',
    'SET job:1 done ⇒ OK',
    'POST /charge {"orderId":1}',
  ];
  const without = [
    '[1] SELECT id FROM jobs LIMIT 1 ⇒ (12)',
    '[5] DELETE FROM jobs WHERE id = $1 [2] ⇒ DELETE 1',
    'BRPOP jobs 1 ⇒ (nil)',
    'LPUSH done 2 ⇒ 1',
    'POST /heartbeat {"term":1}',
  ];
  expect(found([...withId, ...without])).toEqual(withId);
  expect(found(withId, { f: 'add', key: 0 })).toEqual([]);
});

it('includes the whole transaction, and not that of another session', () => {
  const texts = ['[5] BEGIN', '[6] BEGIN', '[5] SELECT id FROM jobs ⇒ (1)', '[5] COMMIT', '[5] BEGIN'];
  expect(found(texts)).toEqual([texts[0], texts[2], texts[3]]);
});
