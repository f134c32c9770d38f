import { expect, it } from 'vitest';
import { runStepLines } from './steps.ts';

const linesOf = (steps) => runStepLines({ steps, frames: [], addresses: [], omitted: 0 });
const message = (more) => ({ kind: 'message', atMs: 1, lanes: ['n1', 'n2'], title: 'append', ...more });

it('cuts long SQL, but not its parameters or its result', () => {
  const body = `jobs SET ${'a = a + 1, '.repeat(50)}b = $1 WHERE id = $2 [a rather long first parameter, 17]`;
  const lines = linesOf([
    message({
      title: 'UPDATE',
      body,
      parametersAt: body.indexOf(' ['),
      response: 'UPDATE 1',
      notes: ['x'.repeat(300)],
    }),
  ]);
  expect(lines[0]).toMatch(
    /UPDATE jobs SET .*….* id = \$2 \[a rather long first parameter, 17\] ⇒ UPDATE 1$/,
  );
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(200);
});

it('gives long notes a line each, and cuts none of them', () => {
  const notes = ['a'.repeat(100), 'b'.repeat(100)];
  const lines = linesOf([message({ notes })]).map((line) => line.trim());
  expect(lines.slice(1)).toEqual(notes.map((note) => `↳ ${note}`));
});

it('shows a broadcast in one line, and counts the folded steps', () => {
  expect(linesOf([message(), message({ lanes: ['n1', 'n3'] }), message({ isFolded: true })])).toEqual([
    '     0.001 s  n1 → n2, n3  append',
    '  1 more step is folded; see the report.',
  ]);
});

it('keeps an early fault and a new leader among many steps of the witness', () => {
  const lines = linesOf([
    { kind: 'fault', atMs: 0, lanes: ['n1'], title: 'kill' },
    { kind: 'log', atMs: 0, lanes: ['n2'], title: 'log', body: 'n2 became leader' },
    ...Array.from({ length: 200 }, () => message({ isWitness: true })),
  ]);
  expect(lines.join('\n')).toMatch(/kill n1\n.*became leader/);
  expect(lines.length).toBeLessThanOrEqual(30);
});

it('keeps the crash and both reads among the hundreds of adds of a witness', () => {
  const op = (title, atMs) => ({
    kind: 'operation',
    atMs,
    lanes: ['process 0', 'n1'],
    title,
    f: title.split(' ')[0],
    isWitness: true,
  });
  const lines = linesOf([
    op('read key 0', 0),
    ...Array.from({ length: 200 }, (_, i) => op(`add ${i} on key 0`, 10 * i)),
    { kind: 'fault', atMs: 3000, lanes: ['n1'], title: 'kill' },
    op('read key 0', 4000),
  ]);
  expect(lines.join('\n')).toMatch(/read key 0\n[\s\S]*add 199 on key 0\n.*kill n1\n.*read key 0/);
  expect(lines.length).toBeLessThanOrEqual(30);
});

it('shows the whole condition of a long query that is a key step', () => {
  const condition = `WHERE ${'a = 1 AND '.repeat(9)}created > $1 ORDER BY created`;
  const body = `${'column, '.repeat(20)}id FROM t ${condition} [5]`;
  expect(
    linesOf([
      message({ title: 'SELECT', body, parametersAt: body.indexOf(' ['), emphasis: 'related' }),
    ])[1].trim(),
  ).toBe(`↳ ${condition}`);
});

it("counts a client's polls until the response changes", () => {
  const poll = (response, atMs) => message({ lanes: ['process 0', 'n1'], title: 'GET /', response, atMs });
  expect(linesOf(['[]', '[]', '[]', '[1]'].map(poll)).map((line) => line.trim())).toEqual([
    '0.000 s  process 0 → n1  GET / ⇒ []',
    '↳ 2 more times until 0.002 s',
    '0.003 s  process 0 → n1  GET / ⇒ [1]',
    '2 more steps are folded; see the report.',
  ]);
});

it.each([
  ['jobs·3', ['  · stands for unprintable bytes.']],
  ['a ⏎ b', ['  ⏎ stands for a line break.']],
  ['EVALSHA {SET a} 1 a', ['  A Lua script is shown as the commands in its source, in braces.']],
  ['jobs', []],
])('explains the symbols in %s', (body, legend) => {
  expect(linesOf([message({ body })]).slice(1)).toEqual(legend);
});
