import { expect, it, vi } from 'vitest';
import { BadInputError } from '../../../src/index.ts';
import mongodb from './index.ts';

// As in a project that has not installed the optional peer dependency.
vi.mock('node:module', () => ({
  createRequire: () => ({
    resolve(name: string) {
      throw new Error(`Cannot find module '${name}'`);
    },
  }),
}));

it('a missing driver is bad input, reported before a server starts', () => {
  const node = { id: 'n1', host: '127.0.0.1', nodes: [], settings: {}, installFolder: '' };
  expect(() => mongodb.command(node)).toThrow(BadInputError);
  expect(() => mongodb.command(node)).toThrow('npm install --save-dev mongodb@6');
});
