import { expect, it } from 'vitest';
import crashPoint from '../../../nemeses/crash-point.ts';
import diskError from '../../../nemeses/disk-error.ts';
import diskFull from '../../../nemeses/disk-full.ts';
import kill from '../../../nemeses/kill.ts';
import power from '../../../nemeses/power.ts';
import { mayCutPower } from './kinds.ts';

it('knows the nemeses that may cut the power by their capability, whatever their name', () => {
  const nemeses = [kill, diskFull, power, crashPoint, diskError, { ...power, name: 'blackout' }];
  const names = nemeses.filter(mayCutPower).map(({ name }) => name);
  expect(names).toEqual(['power', 'crash-point', 'disk-error', 'blackout']);
});
