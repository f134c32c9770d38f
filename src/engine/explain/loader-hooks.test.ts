import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { instrumentedProgram } from './loader-hooks.ts';

const CODE = 'function sign(x) { if (x > 0) return 1; return 0; }';

it.each([
  ['examples/http-service/server.mjs', true],
  ['node_modules/pg/lib/client.js', false],
  ['dist/src/clients/http/driver.js', false],
])('whether the search for suspects patches %s: %s', (name, isPatched) => {
  const file = fileURLToPath(new URL(`../../../${name}`, import.meta.url));
  expect(instrumentedProgram(CODE, file, null) !== CODE).toBe(isPatched);
});
