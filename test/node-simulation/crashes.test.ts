/** What the reason of an exit says about a simulated program that crashes inside a package. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { thrownError } from '../../src/deployments/server/uncaught-error.ts';
import { TwoNodes } from './two-nodes.ts';

const DRIVER = `exports.query = async () => { await new Promise(setImmediate); throw new Error('refused'); };
class Client extends require('node:events') {}
exports.connect = () => setTimeout((error) => new Client().emit('error', error), 1,
  new Error('closed'));`;

it.each([
  ['await driver.query()', 1, 'a promise rejection was unhandled'],
  ['driver.connect()', 4, "an 'error' event on Client had no listener (emitted at driver/index.js:3)"],
])("names the package, the user's line and the missing handler of %s", async (call, line, origin) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-crash-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'node_modules/driver/index.js');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, DRIVER);
  const nodes = new TwoNodes();
  await nodes.start(
    'n1',
    `import driver from ${JSON.stringify(file)}; (async function save() { ${call} })()`,
  );
  const position = expect.stringMatching(`^driver/index.js:${line}, called from save \\(program-0.mjs:8:`);
  expect(nodes.exits.map(thrownError)).toMatchObject([{ position, origin }]);
  expect(nodes.output.join()).not.toContain('MessagePort');
});
