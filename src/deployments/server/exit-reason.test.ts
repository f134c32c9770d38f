import { expect, it } from 'vitest';
import { exitCodeText, exitReason, lastLogLines, logTail, retainLine, serverCrash } from './exit-reason.ts';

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
    'uncaught TypeError: no y, at l/i.js:1, called from g (/app/a.js:3:5) (exit code 1)',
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

const NODE_CRASH = `      ^
Error: closed
    at end (/app/node_modules/pg/lib/client.js:123:73)
Emitted 'error' event on Client instance at:
    at relay (/app/a.js:9:1) {
  code: 'X'
}
Node.js v20.1.0`;

it.each([
  [
    'Node',
    NODE_CRASH,
    "uncaught Error: closed, at pg/lib/client.js:123 (S); an 'error' event on Client had no listener " +
      '(emitted at relay (/app/a.js:9:1))',
  ],
  [
    'Python',
    `Traceback (most recent call last):
  File "/app/a.py", line 7, in f
  File "/usr/lib/python3.11/site-packages/redis/connection.py", line 20, in connect
  File "/usr/lib/python3.11/socket.py", line 851, in create_connection
OSError: refused`,
    'uncaught OSError: refused, at redis/connection.py:20, called from /app/a.py:7 (S)',
  ],
  [
    'Go',
    `panic: closed
goroutine 7 [running]:
sync.(*WaitGroup).Add(0x0)
\t/usr/local/go/src/sync/waitgroup.go:62 +0xd8
go.etcd.io/bbolt.(*DB).Close(...)
\t/go/pkg/mod/go.etcd.io/bbolt@v1.3.0/db.go:40
main.save()
\t/app/main.go:12 +0x1d`,
    'panic: closed (S), at go.etcd.io/bbolt@v1.3.0/db.go:40, called from /app/main.go:12',
  ],
  [
    'Java',
    `Exception in thread "main" E
\tat java.base/java.net.Socket.connect(Socket.java:633)
\tat org.db.Pool.get(Pool.java:5)
\tat com.shop.data.Orders.save(Orders.java:8)
\tat com.shop.App.main(App.java:3)`,
    'Exception in thread "main" E (S), at org.db.Pool.get (Pool.java:5), ' +
      'called from com.shop.data.Orders.save (Orders.java:8)',
  ],
])("finds the package and the user's line in a trace of %s", (_, log, reason) => {
  expect(exitReason('S', log.split('\n'))).toBe(reason);
});

it.each([
  [NODE_CRASH, 'Error: closed | … | } | Node.js v20.1.0'],
  ['ready\nError: x\n    at f\n    at g', 'Error: x | at f | at g'],
  ['Error: x\n    at f\nready\nserving', 'ready | serving'],
])('the tail of a log has the message of the stack trace that ends it (%#)', (log, tail) => {
  expect(logTail(log.split('\n'), 2)).toBe(tail);
});

it.each([
  [
    '    ^\nTypeError [ERR_X]: no y\n    at f (/a/node_modules/l/i.js:1:1)\n    at A.g (/a/a.js:3:5)\nNode.js v20.1.0',
    ['TypeError', 'no y', { function: 'g', file: 'a.js', line: 3 }],
  ],
  [
    'Traceback:\n  File "/a/a.py", line 9, in main\n  File "/a/b.py", line 7, in load\n    d[1]\ndb.Gone: 1',
    ['db.Gone', '1', { function: 'load', file: 'b.py', line: 7 }],
  ],
  [
    'panic: nil map\ngoroutine 1 [running]:\nmain.(*Store).put(0xc000, {0x1})\n\t/a/store.go:12 +0x1d',
    ['panic', 'nil map', { function: 'put', file: 'store.go', line: 12 }],
  ],
  [
    'Exception in thread "pool-1" java.io.IOException: full\n\tat com.a.Wal.append(Wal.java:8)',
    ['java.io.IOException', 'full', { function: 'append', file: 'Wal.java', line: 8 }],
  ],
  ...["'main'", "'main' (41)"].map((thread) => [
    `thread ${thread} panicked at src/wal.rs:5:9:\nbad checksum\nnote: run with RUST_BACKTRACE=1`,
    ['panic', 'bad checksum', { file: 'wal.rs', line: 5 }],
  ]),
  ['listening\nFATAL: no space', [undefined, 'FATAL: no space', undefined]],
  ['PUT /1\nout of slots', [undefined, 'out of slots', undefined]],
  ['PUT /1\nGET /1\nPUT /2', [undefined, undefined, undefined]],
])('finds the class, the message and the frame of the crash in %j', (log, expected) => {
  const { errorClass, message, frame, exitCode } = serverCrash({ code: 3 }, log.split('\n'));
  expect([errorClass, message, frame, exitCode]).toEqual([...expected, 3]);
});

it('the line before a signal is not the message of the crash', () => {
  for (const exit of [{ code: null, signal: 'SIGSEGV' }, { code: 139 }])
    expect(serverCrash(exit, ['compacting']).message).toBeUndefined();
});

it.each([
  ['Ruby', "/gems/rake/error_handling.rb:7:in `run'"],
  ['Ruby, indented', "\tfrom /app/config/boot.rb:3:in 'require'"],
  ['PHP', '#4 /app/src/Kernel.php(12): boot()'],
  ['.NET', '   at App.Program.Main() in /app/Program.cs:line 9'],
  ['Elixir', '    (app 1.0.0) lib/app.ex:12: App.start/2'],
])('shows the lines above a long backtrace of %s', (_, frame) => {
  const lines: string[] = [];
  for (const line of [
    ...Array(70).fill('booting'),
    'No such table: users',
    ...Array(200).fill(frame),
    '(see --trace)',
  ])
    retainLine(lines, line);
  expect(exitReason('exit code 1', lines)).toContain('No such table: users');
  expect(exitReason('exit code 1', lines.slice(0, -1))).toContain('No such table: users');
});

it('omits the colours of the last log lines', () => {
  expect(logTail(['[\u001b[32mINF\u001b[0m] ready'], 2)).toBe('[INF] ready');
});

it('quotes a signal that a handler has logged far above its backtrace, but not in the crash', () => {
  const registers = Array.from({ length: 25 }, (_, i) => `  r${i} 0x0`);
  const dump = [...registers, 'this may fail', '#0 0x1 in a', '#1 0x2 in b', '#2 0x3 in c'];
  const log = ['Segmentation fault', ...dump];
  expect(exitReason('SIGABRT', log)).toBe(
    'SIGABRT; last log lines: Segmentation fault | … | this may fail | #0 0x1 in a | #1 0x2 in b | #2 0x3 in c',
  );
  expect(lastLogLines(['Bus error'])).toBe('last log lines: Bus error');
  // Signatures are made from the crash.
  const exit = { code: null, signal: 'SIGABRT' };
  expect(serverCrash(exit, log)).toEqual(serverCrash(exit, dump));
});
