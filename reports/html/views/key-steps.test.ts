import { expect, it } from 'vitest';
import { keyStepsView } from './key-steps.ts';

const frame = (file, text) => ({ file, line: 1, name: '', excerpt: { firstLine: 1, lines: [text] } });
const frames = [frame('store.js', 'write(x)'), frame('app.js', 'save(x)'), frame('http.js', 'route(x)')];
const step = (kind, title, more = {}) => ({ kind, title, atMs: 0, lanes: ['n1'], ...more });
const rowsOf = (steps) => keyStepsView({ steps, frames, addresses: [], omitted: 0 })?.rows;

it('has no key steps unless the data was followed', () => {
  expect(rowsOf([step('result', 'ok', { isWitness: true })])).toBeUndefined();
});

it("quotes the caller of a helper, but not the router's line", () => {
  const rows = rowsOf([
    step('file', 'helper', { emphasis: 'main', stack: [0, 1], site: 0 }),
    step('file', 'handler', { emphasis: 'cited', stack: [0, 2], site: 0 }),
    step('result', 'ok', { stack: [2] }),
  ]);
  expect(rows.map(({ line }) => line)).toEqual(['app.js:1  save(x)', 'write(x)', null]);
});

it('keeps the cited step and the crash among many responses', () => {
  const results = Array.from({ length: 30 }, () => step('result', 'ok', { isWitness: true }));
  const rows = rowsOf([step('file', 'cited', { emphasis: 'cited' }), step('stop', 'is killed'), ...results]);
  expect(rows).toHaveLength(18);
  expect(rows.slice(0, 2).map(({ title }) => title)).toEqual(['cited', 'is killed']);
});
