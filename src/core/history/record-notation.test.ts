import { expect, it } from 'vitest';
import { operationText } from '../../rca/conclusion/wording/phrases.ts';
import { historyLines } from '../../text/history-lines.ts';
import { History } from './history.ts';

function recorded(notation, ...ops) {
  const history = History.of(
    ops.flatMap(([f, key, request, response, type = 'ok'], process) => [
      { type: 'invoke', process, f, key, timeNs: 0, value: { resource: '/notes', ...request } },
      { type, process, f, key, timeNs: 0, value: { resource: '/notes', ...request, ...response } },
    ]),
  );
  history.notation = notation;
  return history;
}

const lines = (history) => historyLines(history, []).map((line) => line.replace(/.*process \d+ +/, ''));
const CREATE = ['create', 0, { fields: { title: 1 } }, { id: '7' }];

it('names records by their ids, and values by their marks', () => {
  const history = recorded(
    'records',
    CREATE,
    ['update', 0, { fields: { title: 2 } }, {}, 'info'],
    ['update', 0, { fields: { title: 3 } }, { id: '7', ifMatch: { version: 'v1' } }],
    ['list', undefined, {}, { records: [{ id: '7', fields: { title: 3, text: '"x"' } }] }],
    ['read', 0, {}, { id: '7', fields: null }],
    ['create', 1, { fields: { title: 4 } }, {}, 'fail'],
  );
  expect(lines(history)).toEqual([
    'create /notes id 7 with title #1 → ok',
    'update /notes id 7 with title #2 → info',
    'update /notes id 7 with title #3 if its version is v1 → ok',
    'list /notes → ok id 7 with title #3, text "x"',
    'read /notes id 7 → ok not found',
    'create /notes with title #4 → fail',
  ]);
  expect(operationText(history, 2)).toBe('"update" (op 2) of /notes id 7');
});

it.each([undefined, 'of-a-later-release'])('shows keys and JSON under the notation %s', (notation) => {
  expect(lines(recorded(notation, CREATE))[0]).toContain('{"title":1}} on key 0');
});
