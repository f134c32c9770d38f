import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { readExplainedRun, removeExplainedRun, writeExplainedRun } from './explained-run.ts';

const dir = mkdtempSync(join(tmpdir(), 'faultline-explained-'));
afterAll(() => rmSync(dir, { recursive: true }));
const { history, logs, result } = sampleRun({ valid: true, opCount: 50 });
const outages = [{ node: 'n1', fromMs: 1, untilMs: null }];
const run = { history, logs, outages, shrunkNodeCount: 1, faults: result.faults, results: result.results };

it('reads what it has written, and nothing once that is removed', () => {
  writeExplainedRun(dir, run);
  const read = readExplainedRun(dir)!;
  expect({ ...read, history: [...read.history] }).toEqual({ ...run, history: [...history] });
  removeExplainedRun(dir);
  expect(readExplainedRun(dir)).toBeNull();
});

it('names the file if its history is damaged', () => {
  writeExplainedRun(dir, run);
  const file = join(dir, 'explained-run.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('invoke', 'ok'));
  expect(() => readExplainedRun(dir)).toThrow(/explained-run.json is damaged: .*never invoked/);
});
