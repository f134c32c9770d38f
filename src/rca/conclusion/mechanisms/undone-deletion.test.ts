import { expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

/** A write commits by deleting its journal, which a power failure brings back. */
function afterRevivedJournal(recover) {
  const run = new ScriptedRun();
  run.add('api', { kind: 'native' });
  run
    .request('add', 7)
    .file('write', ['undo'], { file: 2, offset: 0, data: Buffer.from('[ ]') })
    .file('fsync', ['undo'], { file: 2 })
    .write('data', '[7]')
    .file('fsync', ['data'])
    .file('unlink', ['undo'], { file: 2 })
    .end();
  run.cutPower('api', { path: 'undo', file: undefined, isNameLost: true, before: null, after: '[ ]' });
  run.add('api', { kind: 'lifecycle', what: { kind: 'started' } });
  recover(run.task('api'));
  run.request('read').end('ok', []);
  return run.explain('lost', { element: 7 });
}

const discardJournal = (task) => task.file('unlink', ['undo'], { file: 2 });

it('names the deleted journal that came back, and the write that undid the commit', () => {
  const text = afterRevivedJournal((task) => discardJournal(task.write('data', '[ ]')));
  expect(text).toContain('acknowledged before it was durable: api deleted undo');
  expect(text).toMatch(/undo came back, because its directory was not synced.*wrote to data/);
});

it.each([
  ['only discards it', discardJournal],
  ['never touches it', (task) => task.write('data', '[ ]')],
  [
    'only appends to the data',
    (task) => discardJournal(task.file('write', ['data'], { offset: 3, data: Buffer.from('x') })),
  ],
])('does not blame the file if the restarted node %s', (_, recover) => {
  expect(afterRevivedJournal(recover)).not.toContain('came back');
});
