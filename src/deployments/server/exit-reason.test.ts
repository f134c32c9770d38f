import { expect, it } from 'vitest';
import { exitReason } from './exit-reason.ts';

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
