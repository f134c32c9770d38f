/** The diagram of a run and its nearest passing run: simultaneous events are side by side. */
import { expect, it } from 'vitest';
import type { Cause, DiagramRow } from '../../../src/index.ts';
import { lamportView } from './lamport.ts';

function row(kind: DiagramRow['kind'], atMs: number, lane: string, text: string): DiagramRow {
  return { kind, atMs, lanes: [lane], text };
}

const viewOf = ({ story, twin }: Cause) => lamportView(story, twin);

const PAST = [row('operation', 1, 'client 4', 'write 1'), row('said', 2, 'n1', 'leads')];
const FAILING = [row('result', 5, 'client 4', 'ok null'), row('fault', 9, 'n1', 'kill')];
const PASSING = [row('said', 4, 'n1', 'follows'), row('result', 5, 'client 4', 'ok 1')];
const cause: Cause = {
  summary: '',
  findings: [],
  curve: [],
  story: { lanes: ['client 4', 'n1'], leftOut: 0, rows: [...PAST, ...FAILING] },
  twin: { partsMs: 4, sentences: ['It passes.'], rows: PASSING },
};

it('forks where the runs diverge, and marks the responses that differ', () => {
  const { rows, fork } = viewOf(cause);
  expect(rows.map(({ text }) => text)).toEqual(['write 1', 'leads']);
  expect(fork!.rows.map(({ side, text, isOther }) => [side, text, isOther])).toEqual([
    ['fails', '', false],
    ['passes', 'follows', false],
    ['fails', 'ok null', true],
    ['passes', 'ok 1', true],
    ['fails', 'kill', false],
    ['passes', '', false],
  ]);
});

it('shows an operation as pending until its response, on both sides', () => {
  const isBusy = viewOf(cause).fork!.rows.map(({ strokes }) => strokes.some(({ name }) => name === 'busy'));
  expect(isBusy).toEqual([true, true, true, true, false, false]);
});

it('draws a fault as a band from its row to the one that ends it', () => {
  const hit = ['n1'];
  const rows = [
    { ...row('fault', 1, 'n1', 'pause'), hit },
    { ...PAST[1]!, hit },
    row('fault', 3, 'n1', 'resume'),
  ];
  const drawn = viewOf({ ...cause, twin: null, story: { ...cause.story, rows } }).rows;
  expect(drawn.map(({ strokes }) => strokes.find(({ name }) => name === 'hit')?.path)).toEqual([
    'M54 11V400',
    'M54 0V400',
    'M54 0V11',
  ]);
});

it('aligns rows only if one zoom level shows both', () => {
  const rows = [{ ...row('message', 5, 'n1', 'vote'), detail: 'all' as const }];
  const { fork } = viewOf({ ...cause, twin: { ...cause.twin!, rows } });
  expect(fork!.rows.map(({ detail }) => detail).join(' ')).toBe('outline outline all all outline outline');
});

it('is one column without a passing run', () => {
  const { twin: _, ...alone } = cause;
  expect(viewOf(alone)).toMatchObject({ fork: null });
  expect(viewOf(alone).rows).toHaveLength(4);
});

it('draws messages and responses as arrows, but no response for a timeout', () => {
  const rows: DiagramRow[] = [
    { kind: 'message', atMs: 1, arrivesMs: 3, lanes: ['n1', 'n2'], text: 'append' },
    { ...row('result', 4, 'client 4', 'ok 1'), node: 'n2' },
    { ...row('result', 5, 'client 4', 'info null'), node: 'n2', isIndeterminate: true },
  ];
  const view = lamportView({ lanes: ['client 4', 'n1', 'n2'], leftOut: 0, rows });
  const arrows = view.rows.map(({ strokes }) => strokes.find(({ name }) => name.startsWith('arrow'))?.path);
  expect(arrows).toEqual([
    expect.stringMatching(/^M54 .*M90 /),
    expect.stringMatching(/^M90 .*M18 /),
    undefined,
  ]);
  expect(view.rows.map(({ flight }) => flight)).toEqual(['54 90 3', null, null]);
  expect(view.rows.map(({ note }) => note)).toEqual(['arrives after 2.00 ms', 'node n2', 'node n2']);
});
