/** The form of the commands that faultline prints, against a registry that offers a package of its name. */
import { once } from 'node:events';
import { chmodSync, mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { User } from '../cli/user.ts';

it('never downloads the package, and passes every flag to an installed one', async () => {
  const requests: string[] = [];
  const registry = createServer((request, response) => {
    requests.push(request.url);
    const dist = { tarball: `http://${request.headers.host}/faultline.tgz` };
    const versions = { '9.0.0': { name: 'faultline', version: '9.0.0', bin: { faultline: 'x.js' }, dist } };
    response.end(JSON.stringify({ name: 'faultline', 'dist-tags': { latest: '9.0.0' }, versions }));
  }).listen(0, '127.0.0.1');
  await once(registry, 'listening');
  onTestFinished(() => void registry.close());
  const user = new User({ 'package.json': '{}' });
  const [npx, ...prefix] = String((await user.runJson('init')).next)
    .split(' test ')[0]
    .split(' ');
  const env = {
    // In CI, npx does not ask before it downloads.
    CI: 'true',
    npm_config_registry: `http://127.0.0.1:${registry.address().port}/`,
    npm_config_noproxy: '127.0.0.1',
    npm_config_cache: path.join(user.dir, 'cache'),
    PATH: [path.dirname(process.execPath), '/usr/bin', '/bin'].join(path.delimiter),
  };
  const run = (args) => execa(npx, [...prefix, ...args], { cwd: user.dir, env, reject: false });

  expect((await run(['list'])).exitCode).not.toBe(0);
  expect(requests).toContain('/faultline');
  expect(requests).not.toContain('/faultline.tgz');

  mkdirSync(path.join(user.dir, 'node_modules/.bin'), { recursive: true });
  user.write('node_modules/.bin/faultline', `#!/bin/sh\nprintf '%s\\n' "$@"\n`);
  chmodSync(path.join(user.dir, 'node_modules/.bin/faultline'), 0o755);
  // All of these flags mean something to npm.
  const args = ['--version', 'test', '--json', '-w', 'a b', '--no-report', '--yes', '--', '-c'];
  expect((await run(args)).stdout.split('\n')).toEqual(args);
});
