import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { storeShrunk } from './shrunk-file.ts';

it('keeps the smallest result that a larger one has replaced', () => {
  const dir = mkdtempSync(path.join(tmpdir(), 'shrunk-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const notes = [];
  for (const count of [5, 2, 4, 6]) {
    const ops = Array(count).fill({ timeNs: 0, thread: 0, f: 'read' });
    storeShrunk(dir, { scenario: {}, failure: {}, plan: { ops } }, (text) => notes.push(text));
  }
  const countIn = (name) => JSON.parse(readFileSync(path.join(dir, name), 'utf8')).plan.ops.length;
  expect([countIn('shrunk.json'), countIn('shrunk.earlier.json'), notes.length]).toEqual([6, 2, 1]);
});
