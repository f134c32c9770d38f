import { expect, it } from 'vitest';
import { ArmedSteps } from './armed-steps.ts';
import { StepList } from './step-list.ts';

const stepOf = (name: string) => ({ name, node: 'api', isFromClient: false, hasEffect: true });
/** Without digits, which a decoder would recognize. */
const wordOf = (n: number) => String(n).replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!);

/** The steps after this many rounds of requests. A tilde marks a transient step. */
function listed(roundCount: number, requestsOf: (round: number) => readonly string[]): string[] {
  const list = new StepList();
  for (let round = 0; round < roundCount; round++)
    for (const name of requestsOf(round)) list.add(stepOf(name));
  return list.steps.map(({ name, isTransient }) => (isTransient ? `~${name}` : name));
}

it.each([
  'POST /users/{name}/orders',
  'EXECUTE {name}(?)',
  'COMMIT after INSERT INTO "{name}"',
  'HSET {name}:*',
])('lists %s in place of the names that each occur for a moment', (pattern) => {
  const requestsOf = (round: number) => [...Array(3).fill(pattern.replace('{name}', wordOf(round))), 'BEGIN'];
  expect(listed(600, requestsOf)).toEqual(['BEGIN', pattern]);
});

it('keeps many similar steps apart if they recur', () => {
  const names = Array.from({ length: 30 }, (_, i) => `GET /${wordOf(i)}`);
  expect(listed(10, () => names)).toEqual([...names, 'GET /{name}']);
});

it('keeps a step that recurs beside the pattern that it fits, however rare it is', () => {
  const requestsOf = (round: number) => [
    `GET /users/${wordOf(round)}`,
    round % 50 === 0 ? 'GET /users/me' : 'BEGIN',
    ...(round % 500 === 0 ? ['VACUUM'] : []),
  ];
  expect(listed(1200, requestsOf)).toEqual(['GET /users/me', 'VACUUM', 'BEGIN', 'GET /users/{name}']);
});

it('has room for a late step after any number of names without a pattern', () => {
  const steps = listed(1000, (round) => [
    `GET /${wordOf(round)}/${wordOf(round)}`,
    round < 700 ? 'BEGIN' : 'COMMIT',
  ]);
  expect(steps).toHaveLength(200);
  expect(steps.filter((name) => !name.startsWith('~'))).toEqual(['BEGIN', 'COMMIT']);
});

it('gives up on a step that has stopped occurring', () => {
  expect(listed(1000, (round) => [round < 250 ? 'GET /old' : 'PUT /new'])).toEqual(['~GET /old', 'PUT /new']);
});

it.each([
  ['POST /users/ann-lee/orders', true],
  ['POST /users/ann-lee', false],
  ['POST /users/ann/lee/orders', false],
  ['GET /users/ann-lee/orders', false],
])('a fault with a pattern matches %s: %s', (name, expected) => {
  const armed = new ArmedSteps(() => []);
  armed.arm({ action: 'reset', nodes: ['api'], step: 'POST /users/{name}/orders', at: 'reply' }, 0);
  const event = { step: stepOf(name), at: 'reply', sender: {} };
  expect(armed.match(event, () => true) !== undefined).toBe(expected);
});
