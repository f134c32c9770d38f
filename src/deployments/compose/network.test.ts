/** Which addresses belong to a project. */
import { expect, it } from 'vitest';
import { destinationAt } from './network.ts';

it.each([
  ['10.5.0.200', 'inside'],
  ['fd00::9', 'inside'],
  ['10.5.0.1', 'outside'],
  ['10.5.1.2', 'outside'],
  ['fd01::2', 'outside'],
])('%s is %s', (address, kind) => {
  const subnets = [
    { member: '10.5.0.2', prefixBits: 24, gateway: '10.5.0.1' },
    { member: 'fd00::2', prefixBits: 64, gateway: '' },
  ];
  expect(destinationAt(address, subnets).kind).toBe(kind);
});
