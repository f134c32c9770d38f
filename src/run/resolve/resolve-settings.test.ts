import { describe, expect, it } from 'vitest';
import {
  describeSettings,
  distinctSettings,
  type Setting,
  type Settings,
  type SettingValue,
  settingsInForce,
  withSettingAliases,
} from '../../core/setting.ts';
import { resolveSettings, withGuidedDraws } from '../../target/resolve-settings.ts';

const simulated = [1, 2, 3, 5, 7];
const BEFORE = { copies: { doc: 'replication factor', usual: 3, simulated } };
const AFTER = { replicas: { doc: 'replication factor', default: 3, simulated, formerName: 'copies' } };

function resolve(settings: Record<string, Setting>, given: Settings = {}, seed?: number, workload = 'set') {
  const target = { name: 'db', settings, clients: { register: null, set: null } } as never;
  return resolveSettings(target, { given, seed: seed ?? 0, isSimulated: seed !== undefined, workload });
}

describe('the default of a setting', () => {
  it.each(['default', 'usual'])('can be declared as `%s`', (field) => {
    const declared = { size: { doc: 'a size', [field]: 0 } };
    expect(resolve(declared)).toEqual({ size: { value: 0, by: 'target' } });
    expect(resolve(declared, { size: '8' })).toEqual({ size: { value: 8, by: 'user' } });
    expect(settingsInForce(declared)).toEqual({ size: 0 });
    expect(describeSettings(declared)).toEqual({ size: { doc: 'a size', default: 0, usual: 0 } });
  });

  it('can be read as `usual` without a check for undefined', () => {
    const setting: Setting = BEFORE.copies;
    const value: SettingValue = setting.usual;
    expect(value).toBe(3);
  });

  it('is required', () => {
    expect(() => resolve({ size: { doc: 'a size' } })).toThrow('setting "size" declares no default');
  });
});

describe('a sampled setting', () => {
  const size = (fields) => ({ size: { doc: 'a size', default: 1, ...fields } });
  const drawn = (fields, workload = 'set') =>
    new Set(Array.from({ length: 30 }, (_, seed) => resolve(size(fields), {}, seed, workload).size.value));

  it.each(['sampled', 'simulated'])('can be declared as `%s`', (field) => {
    expect(drawn({ [field]: [2, 3] })).toEqual(new Set([2, 3]));
    expect(resolve(size({ [field]: [2, 3] })).size).toEqual({ value: 1, by: 'target' });
  });

  it('has its default in a workload without values', () => {
    expect(drawn({ sampled: { set: [2, 3] } })).toEqual(new Set([2, 3]));
    expect(drawn({ sampled: { set: [2, 3] } }, 'register')).toEqual(new Set([1]));
  });

  it('gets its `guided` values only in a guided soak, unless it is given', () => {
    const both = { simulated: [4], guided: { set: [5] }, formerName: 'length' };
    expect(drawn(both)).toEqual(new Set([4]));
    expect(drawn({ guided: { absent: [5] } })).toEqual(new Set([1]));
    const target = { settings: size(both), clients: { register: null, set: null } } as never;
    const guided = (workload, given = {}) => withGuidedDraws(target, { given, seed: 0, workload });
    expect([guided('set'), guided('register')]).toEqual([{ size: 5 }, {}]);
    expect(guided('set', { length: 3 })).toEqual({ length: 3 });
  });

  it('is described under the former names too', () => {
    expect(describeSettings(size({ sampled: [2] })).size).toMatchObject({ simulated: [2], guided: [2] });
    expect(describeSettings(size({ sampled: { set: [2], register: [3] } })).size.simulated).toEqual([2, 3]);
  });

  it.each([
    [3, /"sampled" of the setting size: it must be a list/],
    [{ register: 3 }, /it must be a list/],
    [{ regster: [3] }, /unknown workload "regster"; did you mean "register"/],
  ])('rejects the declaration %j', (sampled, message) => {
    expect(() => drawn({ sampled })).toThrow(message);
  });
});

it('a retired setting has its default, whatever is given or stored', () => {
  const declared = { ids: { doc: 'how ids are made', default: 'random', retired: true } };
  expect(resolve(declared, { ids: 'none' })).toEqual({ ids: { value: 'random', by: 'target' } });
  expect(settingsInForce(declared, { ids: { value: 'none', by: 'user' } })).toEqual({ ids: 'random' });
});

describe('a renamed setting', () => {
  it('draws the same value for each seed as before', () => {
    const seeds = Array.from({ length: 50 }, (_, seed) => seed);
    const before = seeds.map((seed) => resolve(BEFORE, {}, seed).copies!.value);
    expect(new Set(before).size).toBe(simulated.length);
    expect(seeds.map((seed) => resolve(AFTER, {}, seed).replicas!.value)).toEqual(before);
  });

  it.each<Settings>([{ replicas: '4' }, { copies: '4' }, { replicas: 4, copies: '4' }])(
    'accepts %j, is stored under both names and is displayed once',
    (given) => {
      const chosen = resolve(AFTER, given);
      expect(chosen).toEqual({
        replicas: { value: 4, by: 'user' },
        copies: { value: 4, by: 'user', aliasOf: 'replicas' },
      });
      expect(distinctSettings(chosen)).toEqual([['replicas', { value: 4, by: 'user' }]]);
    },
  );

  it('keeps the value of a scenario or host spec written before the rename', () => {
    expect(settingsInForce(AFTER, resolve(BEFORE, { copies: 5 }))).toEqual({ replicas: 5, copies: 5 });
    expect(withSettingAliases(AFTER, { copies: 5, other: 1 })).toEqual({ replicas: 5, copies: 5, other: 1 });
  });

  it('is listed under both names in JSON', () => {
    const { replicas, copies } = describeSettings(AFTER);
    expect(replicas).toMatchObject({ default: 3, formerName: 'copies' });
    expect(copies).toEqual({ ...BEFORE.copies, default: 3, aliasOf: 'replicas' });
  });

  it('rejects different values for its two names', () => {
    expect(() => resolve(AFTER, { replicas: 2, copies: 3 })).toThrow('replicas=2 conflicts with copies=3');
  });

  it('cannot have the name of another setting as its former name', () => {
    expect(() => resolve({ ...BEFORE, ...AFTER })).toThrow('db has two settings named "copies"');
  });

  it('is suggested under its current name only', () => {
    expect(() => resolve(AFTER, { replica: 2 })).toThrow('did you mean "replicas"? (there are: replicas)');
  });
});
