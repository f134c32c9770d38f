import { expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

const load = (task, text) => task.file('read', ['data'], { data: Buffer.from(text) }, 2);

/** `finish` gets a writer that has truncated the file, and a request that has then read it. */
function afterEmptyRead(operation, finish) {
  const run = new ScriptedRun();
  run.request('add', 7).write('data', '[7]', 5).end();
  const writer = run.request('add', 8).file('truncate', ['data'], { bytes: 0 }, 5);
  finish(writer, load(run.request(...operation), ''), run);
  return run.explain('lost', { element: 7 });
}

it('names a read between the truncation of a file and its new content', () => {
  const finish = (writer, reader) => {
    writer.write('data', '[7,8]', 5).end();
    reader.end('ok', []);
  };
  expect(afterEmptyRead(['read'], finish)).toMatchSnapshot();
});

it('names the empty read on which a writer has based its rewrite', () => {
  const finish = (writer, reader, run) => {
    writer.write('data', '[7,8]', 5).end();
    reader.write('data', '[9]', 5).end();
    load(run.request('read'), '[9]').end('ok', [9]);
  };
  expect(afterEmptyRead(['add', 9], finish)).toMatchSnapshot();
});

it('does not blame a read that was repeated, or a truncation that was no rewrite', () => {
  const repeated = (writer, reader) => {
    writer.write('data', '[7,8]', 5).end();
    load(reader, '[7,8]').end('ok', []);
  };
  const compacted = (writer, reader) => {
    writer.end();
    reader.end('ok', []);
  };
  for (const finish of [repeated, compacted]) expect(afterEmptyRead(['read'], finish)).toContain('not known');
});

/** The witness ends with a read that finds the element again. */
function transientMiss(isRewritten) {
  const run = new ScriptedRun();
  run.request('add', 7).write('data', '[7]', 5).end();
  const writer = isRewritten && run.request('add', 8).file('truncate', ['data'], { bytes: 0 }, 5);
  const reader = load(run.request('read'), '');
  if (writer) writer.write('data', '[7,8]', 5).end();
  reader.end('ok', []);
  load(run.request('read'), '[7,8]').end('ok', [7, 8]);
  return { run, detail: { element: 7, culprit: reader.operation } };
}

it('names the empty read of the culprit, although a later read went well', () => {
  const { run, detail } = transientMiss(true);
  expect(run.diagnose('stale', detail).name).toBe('truncated-file');
});

it("cites and shows the culprit's read if the cause is not known", () => {
  const { run, detail } = transientMiss(false);
  expect(run.explain('stale', detail)).toMatch(/not known.*read 0 bytes/s);
  expect(run.keySteps('stale', detail).map(({ title }) => title)).toEqual([
    'write data',
    'read data (0 bytes)',
  ]);
});
