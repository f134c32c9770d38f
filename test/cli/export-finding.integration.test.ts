/** `faultline export --finding`, from a failing Node service to a directory that reproduces the failure. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';

const TOKEN = 'made-up-t0ken';
const PASSWORD = 'made-up-pa55';
const FILES = {
  'package.json': '{ "dependencies": { "forgetful": "1.2.3" } }',
  'node_modules/forgetful/package.json': '{ "name": "forgetful", "version": "1.2.3" }',
  'node_modules/forgetful/index.js': "require('fs').readdirSync(__dirname); exports.read = () => [];",
  'notes.txt': 'no run reads this',
  'config.json': JSON.stringify({ token: TOKEN }),
  'api.cjs': `const { token } = JSON.parse(require('fs').readFileSync(__dirname + '/config.json'));
    require('http').createServer((request, response) => {
      if (request.headers.authorization !== 'Bearer ' + token) response.statusCode = 401;
      response.end(JSON.stringify(require('forgetful').read()));
    }).listen(8080, process.argv[2]);`,
  'target.yaml': `
run: node {dir}/api.cjs {host}
ports: [8080]
settings: { adminPassword: unset }
clients:
  set:
    check: false
    http:
      headers: { authorization: Bearer ${TOKEN} }
      add: POST /add/{key}/{value}
      read: GET /read/{key}`,
};

describe('an exported finding', { timeout: 300_000 }, () => {
  let user: InProcessUser;

  beforeAll(async () => {
    user = new InProcessUser(FILES);
    await user.run(
      `test target.yaml --on sim -t 1 --rate 5 --seed 1 --no-report --set adminPassword=${PASSWORD}`,
    );
    expect((await user.run('export latest --finding out')).stderr).toMatch(
      /run "faultline explain .*" first/,
    );
    await user.runHere('explain latest -j 1 --budget 8', { jobMs: 1000 });
  }, 300_000);

  it('reproduces from the files that the run read, without credentials and paths', async () => {
    const stored = JSON.parse(user.read('runs/latest/explanation.json'));
    const conclusion = [...stored.conclusion, `<img src=x> ${TOKEN} ${user.dir}/api.cjs`];
    user.write(
      'runs/latest/explanation.json',
      JSON.stringify({
        ...stored,
        conclusion,
        diagnosis: undefined,
        originalConclusion: [`Earlier ${TOKEN}`],
        reproduce: 'planted',
      }),
    );
    expect(await user.runJson('export latest --finding out')).toMatchObject({
      exitCode: 0,
      reproduces: true,
      warnings: [],
    });
    const names = readdirSync(path.join(user.dir, 'out')).sort();
    expect(names).toEqual([
      'FINDING.md',
      'api.cjs',
      'config.json',
      'package.json',
      'shrunk.json',
      'target.yaml',
    ]);
    const all = names.map((name) => user.read('out', name)).join('\n');
    for (const text of [TOKEN, PASSWORD, user.dir, '<img', 'planted']) expect(all).not.toContain(text);
    for (const text of ['| forgetful | 1.2.3 | npm |', 'POST /add/', 'faultline test shrunk.json'])
      expect(user.read('out/FINDING.md')).toContain(text);
    expect(user.read('out/FINDING.md')).toMatch(/## Conclusion\n\n.* following cause\.\n\nEarlier /);
    expect(user.read('out/FINDING.md')).toMatch(
      /^# .* without any fault, with the npm package forgetful 1\.2\.3\n/,
    );
  });

  it.each([
    ['--finding node_modules', /exists; give --finding a new directory/],
    ['--finding other --include ..', /is outside the project/],
    ['--finding other --format edn', /--finding excludes --format/],
    ['--include notes.txt', /applies only with --finding/],
  ])('rejects %s', async (options, message) => {
    const { exitCode, stderr } = await user.run(`export latest ${options}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(message)]);
  });

  nightly(() => {
    it('says so if the failure needs a file that was left out', async () => {
      user.write('.env', 'MODE=fast');
      user.write('api.cjs', `require('fs').readFileSync(__dirname + '/.env');${FILES['api.cjs']}`);
      expect(await user.runJson('export latest --finding partial')).toMatchObject({
        exitCode: 2,
        reproduces: false,
        omitted: [{ path: '.env', reason: 'environment' }],
        variables: ['MODE'],
      });
    });
  });
});
