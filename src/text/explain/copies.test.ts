/** The console's table of copies. */
import { expect, it } from 'vitest';
import { SAMPLE_COPIES } from '../../../reports/testing/sample-copies.ts';
import { wrapLine } from '../wrap.ts';
import { conclusionLines } from './console.ts';
import { copiesLines } from './copies.ts';

const { unsynced, ignoredFile } = SAMPLE_COPIES;

it('says what became of the value on each node', () => {
  expect(copiesLines(unsynced)).toEqual([
    'Where each node held "write 17" on key 0, until 1.900 s:',
    '  n1  had not received it, missed the message that n3 sent at 0.502 s, ' +
      '"read" returned 3 at 1.900 s (the bad read); leader from 1.200 s',
    '  n2  received at 0.503 s, wrote wal at 0.504 s, not synced, lost in a power failure at 0.547 s; down from 0.547 s to 1.000 s',
    expect.stringMatching(
      /^ {2}n3 .* not synced, acknowledged at 0.505 s, .*; leader from 0.200 s to 0.547 s; down/,
    ),
  ]);
});

it('shows that a file outlives the copy in memory', () => {
  const [, line] = copiesLines(ignoredFile);
  expect(line).toContain('synced journal at 0.304 s, acknowledged at 0.304 s, gone from memory at 0.900 s');
  expect(line).not.toMatch(/not synced|gone from journal/);
});

it('does not say "never" of a node that acknowledged the value', () => {
  const lanes = [{ ...ignoredFile.lanes[0], held: [] }];
  expect(copiesLines({ ...ignoredFile, lanes })[1]).toMatch(/^ {2}n1 {2}acknowledged/);
});

it('keeps the bad read among any number of other events', () => {
  const many = (make) => Array.from({ length: 5000 }, (_, i) => make(400 + i / 10));
  const held = many((fromMs) => ({ state: 'memory', fromMs, untilMs: fromMs }));
  const reads = many((atMs) => ({ kind: 'returned', node: 'n1', atMs, text: 'read 17' }));
  const late = many((atMs) => ({ kind: 'lost', node: 'n1', atMs: atMs + 3000, text: 'lost' }));
  const lanes = [{ node: 'n1', held, leader: held, down: [] }];
  const [, line] = copiesLines({ ...ignoredFile, lanes, marks: [...reads, ...ignoredFile.marks, ...late] });
  expect(line).toContain('(the bad read)');
  expect(line.length).toBeLessThan(700);
});

it('escapes control characters, and wraps under the second column', () => {
  const lines = copiesLines(JSON.parse(JSON.stringify(unsynced).replaceAll('n1', 'n\\u001b\\n')));
  expect(lines.join('')).not.toMatch(/\p{Cc}/u);
  expect(lines[1]).toMatch(/^ {2}n\\u001b\\n {2}had not/);
  expect(wrapLine(lines[2], 80)).toEqual([
    expect.stringMatching(/^ {2}n2 {9}received/),
    expect.stringMatching(/^ {13}\S/),
  ]);
});

it('follows the conclusion', () => {
  const cause = { conclusion: ['It was lost.'], summary: 'Not shrunk.', story: { rows: [] } };
  expect(conclusionLines({ ...cause, copies: unsynced })).toEqual([
    'It was lost.',
    '',
    ...copiesLines(unsynced),
    '',
    'Not shrunk.',
    '',
  ]);
});

it('claims a polled role only until the last poll that saw it', () => {
  const lane = { node: 'n1', held: [], down: [], leader: [{ fromMs: 0, lastSeenMs: 500, untilMs: 1000 }] };
  expect(copiesLines({ ...unsynced, lanes: [lane] })[1]).toMatch(
    /leader from 0.000 s until at least 0.500 s \(/,
  );
});

it('dates the start of a polled role between two polls', () => {
  const lane = { node: 'n1', held: [], down: [], leader: [{ earliestMs: 200, fromMs: 700, untilMs: null }] };
  expect(copiesLines({ ...unsynced, lanes: [lane] })[1]).toContain(
    'leader from some time between 0.200 s and 0.700 s',
  );
});

it('states the extent of a loss after its symptom, and shows key log lines beside many faults', () => {
  const row = (kind, text, more) => ({ kind, text, atMs: 0, lanes: ['n1'], ...more });
  const faults = Array.from({ length: 16 }, () => row('fault', 'kill'));
  const rows = [...faults, row('said', 'flushing', { isKey: true }), row('said', 'ping')];
  const lines = conclusionLines({ conclusion: ['Why.', 'What.'], extent: 'How much.', story: { rows } });
  expect(lines.slice(0, 3)).toEqual(['What.', 'How much.', 'Why.']);
  expect(lines.join().match(/flushing|ping/g)).toEqual(['flushing']);
});
