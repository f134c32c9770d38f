import { expect, it } from 'vitest';
import { KeyedRandom } from '../random.ts';
import { minorityOf, victims } from './victims.ts';

it.each(['leader', 'primary', 'master', 'coordinator', 'controller', 'manager'])(
  'selects the %s as the leader',
  (role) => {
    const nodes = ['worker', role, 'worker'].map((each, i) => ({ id: `n${i + 1}`, state: 'up', role: each }));
    const random = new KeyedRandom(1, 'victims').at(0);
    expect(victims('primaries', { nodes }, random)).toEqual(['n2']);
    expect(victims('followers', { nodes }, random).sort()).toEqual(['n1', 'n3']);
  },
);

it.each([
  [5, 2],
  [3, 1],
  [1, 2],
])('with %i of five nodes eligible, a minority has at most %i', (eligible, size) => {
  const nodes = [0, 1, 2, 3, 4].map((i) => ({ id: `n${i}`, state: 'up', role: '', isSpared: i >= eligible }));
  expect(minorityOf({ nodes })).toBe(size);
});

it('never takes a node without a role for a follower', () => {
  const random = new KeyedRandom(1, 'victims').at(0);
  const select = (...roles) =>
    victims('followers', { nodes: roles.map((role, i) => ({ id: `n${i + 1}`, state: 'up', role })) }, random);
  expect(select('unknown', 'unknown', 'unknown')).toHaveLength(1);
  expect(select('unknown', 'leader', 'follower')).toEqual(['n3']);
  expect(select('leader', 'unknown')).toEqual(['n2']);
});

it.each(['follower', 'followers'])('%s spares a leader whose followers are all down', (selector) => {
  const nodes = [
    { id: 'n1', state: 'up', role: 'leader' },
    { id: 'n2', state: 'down', role: 'unknown' },
  ];
  expect(victims(selector, { nodes }, new KeyedRandom(1, 'victims').at(0))).toEqual(['n2']);
});
