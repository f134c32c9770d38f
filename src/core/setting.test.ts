import { expect, it } from 'vitest';
import { scenarioSettings, settingsInForce } from './setting.ts';

const declared = {
  added: { doc: 'was added later', default: 2, formerDefault: 1 },
  renamed: { doc: 'was added, then renamed', default: 2, formerDefault: 1, formerName: 'old' },
  plain: { doc: 'has always had its default', default: 2 },
};

it('gives a scenario that predates a setting its former default', () => {
  expect(scenarioSettings(declared, {})).toEqual({ added: 1, renamed: 1, old: 1, plain: 2 });
  expect(settingsInForce(declared)).toEqual({ added: 2, renamed: 2, old: 2, plain: 2 });
});

it('keeps the values that a scenario has, under either name', () => {
  const chosen = { added: { value: 5, by: 'seed' }, old: { value: 6, by: 'user' } } as const;
  expect(scenarioSettings(declared, chosen)).toEqual({ added: 5, renamed: 6, old: 6, plain: 2 });
});
