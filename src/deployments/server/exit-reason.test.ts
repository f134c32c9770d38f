import { expect, it } from 'vitest';
import { exitCodeText, exitReason, lastLogLines } from './exit-reason.ts';

it.each([
  [
    [
      'retry failed',
      '/app/a.js:3',
      '  x.y;',
      '    ^',
      'TypeError: no y',
      '    at f (/app/node_modules/l/i.js:1:1)',
      '    at g (/app/a.js:3:5) {',
      '}',
      'Node.js v20.1.0',
    ],
    'uncaught TypeError: no y, at g (/app/a.js:3:5) (exit code 1)',
  ],
  [
    ['Traceback (most recent call last):', '  File "/app/a.py", line 7, in f', '    d[1]', 'KeyError: 1'],
    'uncaught KeyError: 1, at /app/a.py:7 (exit code 1)',
  ],
  [['panic: nil map', 'goroutine 1 [running]:', 'main.main()'], 'panic: nil map (exit code 1)'],
  [['listening', 'FATAL: no space'], 'FATAL: no space (exit code 1)'],
  [['retry failed', 'listening'], 'exit code 1; last log lines: retry failed | listening'],
  [
    ['starting', '*** FATAL CONFIG ***', 'reading', 'at line 3', '>>> apendonly', 'Bad directive'],
    'exit code 1; last log lines: *** FATAL CONFIG *** | at line 3 | >>> apendonly | Bad directive',
  ],
  [[], 'exit code 1; it logged nothing'],
])('explains an exit after %j', (lines, reason) => {
  expect(exitReason('exit code 1', lines)).toBe(reason);
});

it("shows npm's message without its fields and its advice", () => {
  const lines = ['code ENOENT', 'errno -2', 'enoent No /a/package.json', 'enoent', 'A complete log'].map(
    (line) => `npm error ${line}`,
  );
  expect(exitReason('exit code 254', lines)).toBe(`${lines[2]} (exit code 254)`);
  expect(lastLogLines(['starting', ...lines])).toBe(`last log lines: starting | ${lines[2]}`);
});

it('says what exit code 127 means', () => {
  expect([1, 127].map(exitCodeText)).toEqual(['exit code 1', expect.stringMatching(/127.*not found/)]);
});
