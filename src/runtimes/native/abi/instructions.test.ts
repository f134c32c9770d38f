import { expect, it } from 'vitest';
import { decode, reachableInstructions } from './instructions.ts';

const bytes = (hex) => Buffer.from(hex.replaceAll(' ', ''), 'hex');

it.each([
  ['mov rax, imm64', '48 b8 0102030405060708'],
  ['mov ax, imm16', '66 b8 0102'],
  ['mov eax, [moffs64]', 'a1 0102030405060708'],
  ['mov dword [rsp+8], imm32', 'c7 44 24 08 01020304'],
  ['lea rax, [rcx*8+disp32]', '48 8d 04 cd 01020304'],
  ['test byte [rip+disp32], 1', 'f6 05 01020304 01'],
  ['not eax', 'f7 d0'],
  ['call with the padding of TLS', '66 66 48 e8 01020304'],
  ['endbr64', 'f3 0f 1e fa'],
  ['palignr', '66 0f 3a 0f c1 08'],
  ['vzeroupper', 'c5 f8 77'],
  ['vpshufb', 'c4 e2 7d 00 c1'],
  ['vpternlogd', '62 f3 7d 48 25 c1 96'],
])('finds the end of %s', (_, hex) => {
  const code = bytes(hex);
  expect(decode(Buffer.concat([code], 32), 0).end).toBe(code.length);
  expect(decode(code.subarray(0, -1), 0)).toBeUndefined();
});

it.each([
  ['skips data that a jump passes over', 'eb 03 0fc7f0 c3', [0, 5]],
  ['follows both sides of a condition', '74 01 c3 90 c3', [0, 2, 3, 4]],
  ['takes all cases of a switch', 'ff e0 c3 c3', [0, 2, 3]],
  ['trusts nothing in a function that does not decode', '90 c3 06', []],
])('%s', (_, hex, starts) => {
  expect([...reachableInstructions(bytes(hex)).keys()].sort()).toEqual(starts);
});
