/** Charts as standalone files: no CSS variables, and safe for any name that a system uses. */
import { expect, it } from 'vitest';
import { History } from '../../src/index.ts';
import { sampleRun } from '../testing/sample-run.ts';
import { chartFiles } from './chart-files.ts';

const PNG = [0x89, 0x50, 0x4e, 0x47];

it('each chart is written as SVG and PNG', async () => {
  const charts = await chartFiles(sampleRun({ valid: false, opCount: 300 }));
  expect(charts.map(({ name }) => name)).toEqual(expect.arrayContaining(['rate', 'latency-read']));
  for (const { svg, png } of charts) {
    expect([...png.subarray(0, 4)]).toEqual(PNG);
    expect(svg).toContain('.fault-1 .wash');
    expect(svg).not.toMatch(/var\(|undefined|rem\b|@media/);
  }
});

it('the plots of a checker become charts, with the names of their lines', async () => {
  const run = sampleRun({ valid: true, opCount: 100 });
  const plots = [{ title: 'Shares', unit: '%', lines: [{ name: 'noisy', points: [[0, 1]] as const }] }];
  const results = [{ ...run.result.results[0]!, plots }];
  const charts = await chartFiles({ ...run, result: { ...run.result, results } });
  expect(charts.find(({ name }) => name === 'figure-1')?.svg).toContain('>noisy</text>');
});

it('untrusted names stay text, and never become paths', async () => {
  const poison = '</text><script>alert(1)</script>&nbsp;\u0000\u001b/../x';
  const charts = await chartFiles(sampleRun({ valid: false, opCount: 300, poison }));
  for (const { name, svg } of charts) {
    expect(name).toMatch(/^[\w-]+$/);
    expect(svg).not.toMatch(/<script|(?!\n)\p{Cc}/u);
  }
});

it('an empty run has no charts', async () => {
  const run = sampleRun({ valid: true, opCount: 100 });
  expect(await chartFiles({ ...run, history: new History() })).toEqual([]);
});
