import { expect, it } from 'vitest';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { stepsOf } from './steps.ts';

it('folds the details of a logged error, and keeps them for the report', () => {
  const run = new ScriptedRun();
  const request = run.request('add', 1);
  const lines = ['Error: connection lost', '    at query (app.js:3:1) {', "  code: 'GONE'", '}'];
  for (const text of lines) run.add('api', { kind: 'log', text });
  request.end();
  const { steps } = stepsOf({ ...run.record(), witness: [0], locate: (frame) => frame });
  const logs = steps.filter(({ kind }) => kind === 'log');
  expect(logs).toHaveLength(lines.length);
  expect(logs.filter(({ isRoutine }) => !isRoutine).map(({ body }) => body)).toEqual([lines[0]]);
});
