import { promiseHooks } from 'node:v8';
import vm from 'node:vm';
import { expect, it } from 'vitest';
import { CallStacks } from './call-stacks.ts';
import { compileFile } from './loader/compile.ts';

/** Only the frames of files that the loader has compiled belong to a program. */
function evaluate(text, { filename }) {
  compileFile(filename, { text, settings: {} });
  return vm.runInThisContext(text, { filename });
}

it.each(['then', 'catch', 'finally'])('gives a queued call the line of its caller, not of .%s', (method) => {
  const program = {};
  const stacks = new CallStacks(
    (fn) => fn(),
    { current: { operation: 1 } },
    () => program,
  );
  const orm = evaluate('({ transaction: async () => {}, send: (stacks) => stacks.current() })', {
    filename: '/app/node_modules/orm/index.js',
  });
  const handler = evaluate(`(orm) =>\norm.transaction(() => {\n}).${method}(() => {})`, {
    filename: '/app/api.js',
  });
  const stop = promiseHooks.onInit(() => stacks.onPromise());
  handler(orm);
  stop();
  expect(orm.send(stacks).at(-1)).toMatchObject({ file: '/app/api.js', line: 2 });
});
