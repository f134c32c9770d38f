import { expect, it, vi } from 'vitest';
import type { Env } from '../../src/index.ts';
import { commandClient, numberArgument, textArgument } from './commands.ts';

function invoke(f: string, ...value: unknown[]) {
  const deadlines: (() => void)[] = [];
  const after = (_ms: number, fn: () => void) => ({ id: deadlines.push(fn), cancel() {} });
  const done = vi.fn();
  commandClient({ after } as unknown as Env<never>, {
    clients: [],
    commands: {
      'add KEY [AMOUNT]': ([key, amount = 1], end) =>
        end({ type: 'ok', value: [textArgument('KEY', key), numberArgument('AMOUNT', amount)] }),
      hang: () => {},
    },
    longRunning: { 'restore @FILE …': () => {} },
  }).invoke({ f, value }, done);
  return { done, deadlines };
}

it('runs a command with its arguments', () => {
  expect(invoke('add', 7, '1.50').done).toHaveBeenCalledWith({ type: 'ok', value: ['7', 1.5] });
});

it.each([
  [['ad'], 'unknown command "ad"; did you mean "add"?'],
  [['add'], 'usage: add KEY [AMOUNT]'],
  [['add', 'k', 1, 2], 'usage: add KEY [AMOUNT]'],
  [['add', {}], 'KEY must be text'],
  [['add', 'k', 'one'], 'AMOUNT must be a number, not "one"'],
] as const)('rejects %j', ([f, ...args], message) => {
  expect(() => invoke(f, ...args)).toThrow(message);
});

it('times out unless the command is long-running', () => {
  const { done, deadlines } = invoke('hang');
  deadlines[0]!();
  expect(done).toHaveBeenCalledWith({ type: 'info', error: 'timeout' });
  expect(invoke('restore', 1, 2, 3).deadlines).toEqual([]);
});
