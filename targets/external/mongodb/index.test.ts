import Module from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BadInputError } from '../../../src/index.ts';
import mongodb from './index.ts';

it('a missing driver is bad input, reported before a server starts', () => {
  // As in a project that has not installed the optional peer dependency.
  const resolver = Module as unknown as { _resolveFilename(name: string): string };
  const spy = vi.spyOn(resolver, '_resolveFilename').mockImplementation((name) => {
    throw new Error(`Cannot find module '${name}'`);
  });
  onTestFinished(() => spy.mockRestore());
  const node = { id: 'n1', host: '127.0.0.1', nodes: [], settings: {}, installFolder: '' };
  expect(() => mongodb.command(node)).toThrow(BadInputError);
  expect(() => mongodb.command(node)).toThrow('npm install --save-dev mongodb@6');
});
