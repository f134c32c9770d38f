import { expect, it } from 'vitest';
import { isOwnProgram } from './own-program.ts';

it.each([
  ['/srv/shop/target/release/shop', true],
  ['/srv/go/bin/shop', true],
  ['/opt/shop/build/server', true],
  ['/usr/src/app/server', true],
  ['/usr/bin/dash', false],
  ['/usr/lib/postgresql/15/bin/postgres', false],
  ['/opt/kafka/bin/kafka', false],
  ['/opt/shop/node_modules/esbuild/bin/esbuild', false],
  ['/opt/shop/.venv/bin/python3.12', false],
])('whether the user has built %s is %s', (file, isOwn) => {
  expect(isOwnProgram(file, ['/opt/shop'])).toBe(isOwn);
});
