import { expect, it } from 'vitest';
import { guidedSettings } from './guided-settings.ts';

function draw(setting, given = {}) {
  const target = { clients: { register: null }, settings: { size: { doc: '', default: 1, ...setting } } };
  return guidedSettings(target as never, { given, workload: 'register', seed: 0 });
}

it('names the default only if it replaces a simulated value', () => {
  expect(draw({ guided: [1] })).toEqual({});
  expect(draw({ guided: [1], simulated: [2] })).toEqual({ size: 1 });
});

it('keeps a value that is given under a former name', () => {
  expect(draw({ guided: [2], formerName: 'length' }, { length: 3 })).toEqual({ length: 3 });
});

it.each([
  [3, /"guided" of the setting size: it must be a list/],
  [{ register: 3 }, /it must be a list/],
  [{ regster: [3] }, /unknown workload "regster"; did you mean "register"/],
])('rejects the declaration %j', (guided, message) => {
  expect(() => draw({ guided })).toThrow(message);
});
