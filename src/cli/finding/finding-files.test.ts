/** What a finding copies, omits and replaces. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { quoted } from '../../core/escaping/shell-word.ts';
import { composeInputs } from './compose-inputs.ts';
import { usedVersions } from './installations.ts';
import { MachinePaths } from './machine-paths.ts';
import { withoutOwnSources } from './manifests.ts';
import { ProjectFiles } from './project-files.ts';
import { StandIns } from './stand-ins.ts';

/** Returns a function that gives the absolute path of a name in the new project. */
function projectWith(files: Record<string, string>): (name: string) => string {
  const top = realpathSync(mkdtempSync(path.join(tmpdir(), 'faultline-test-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const at = (name: string): string => path.join(top, 'project', name);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
  }
  return at;
}

describe('the files of a finding', () => {
  it('are what a Compose project declares, without secrets, data and links that leave the project', () => {
    const at = projectWith({
      'compose.yaml': 'include: [more.yaml]',
      'more.yaml': 'services: { api: { env_file: [{ path: app/settings }] } }',
      Dockerfile:
        'FROM node:20 AS a\nCOPY --chown=1 app \\\n /app\nCOPY ["*.sql", "/"]\nFROM a\nCOPY --from=a notes /',
      '.dockerignore': '**/*.log\n!app/kept.log',
      '.env': 'A=1',
      notes: '',
      'schema.sql': '',
      'app/kept.log': '',
      'app/other.log': '',
      'app/settings': 'B=2',
      'app/word': 'made up',
      'app/tls.pem': ['-----BEGIN', 'PRIVATE KEY-----'].join(' '),
      'app/rows.db': '\0',
      'app/.docker/config.json': '{ "auths": {} }',
      'app/node_modules/a/index.js': '',
      '../elsewhere/file': '',
    });
    symlinkSync(at('../elsewhere'), at('app/out'));
    symlinkSync(at('.env'), at('app/alias'));
    const api = { build: { context: at('.') }, volumes: [{ type: 'bind', source: at('../elsewhere') }] };
    const model = { services: { api }, secrets: { word: { file: at('app/word') } } };
    const inputs = composeInputs({ files: [at('compose.yaml')], directory: at('.'), model });
    const { copied, omitted } = new ProjectFiles(at('.'), inputs, []);
    expect(inputs.images).toEqual(['node:20']);
    expect([...copied.keys()].sort()).toEqual(
      ['.dockerignore', 'Dockerfile', 'app/kept.log', 'compose.yaml', 'more.yaml', 'schema.sql'].map(at),
    );
    expect(
      Object.fromEntries([...omitted].map(([file, why]) => [path.relative(at('.'), file), why])),
    ).toEqual({
      '.env': 'environment',
      'app/settings': 'environment',
      'app/alias': 'environment',
      'app/word': 'key',
      'app/tls.pem': 'key',
      'app/.docker/config.json': 'key',
      'app/rows.db': 'data',
      'app/out': 'link',
      '../elsewhere': 'outside',
    });
    const wider = new ProjectFiles(at('.'), inputs, ['app', '.env', 'app/.docker/config.json'].map(at))
      .copied;
    const asked = [
      'app/rows.db',
      '.env',
      'app/settings',
      'app/word',
      'app/out/file',
      'app/.docker/config.json',
    ];
    expect(asked.filter((name) => wider.has(at(name)))).toEqual(['app/rows.db', '.env']);
  });

  it.each([
    ['a.yaml', 'run: db --master-key\n  made-up-key', 'made-up-key'],
    ['a.yaml', 'POSTGRES_PASSWORD: swordfish\nurl: pg://me:swordfish@db', 'swordfish'],
    ['a.yaml', '- name: API_TOKEN\n  value: t0ps3cret', 't0ps3cret'],
    ['a.conf', 'requirepass t0ps3cret', 't0ps3cret'],
    ['a.js', "const key = process.env.API_KEY ?? 't0ps3cret';", 't0ps3cret'],
    ['a.py', 'SECRET_KEY = "t0p(s3cret"', 't0p(s3cret'],
    ['a.sql', "CREATE ROLE app LOGIN PASSWORD 't0ps3cret';", 't0ps3cret'],
    ['a.sql', "CREATE USER app IDENTIFIED BY 'swordfish';", 'swordfish'],
  ])('get one stand-in for each credential: %s, %j', (file, text, secret) => {
    const standIns = new StandIns(new Map([[file, text]]), []);
    expect(standIns.replaced(text)).toBe(text.replaceAll(secret, 'Redacted1'.padEnd(secret.length, 'x')));
    expect(standIns.replacedInExcerpt(`sent ${secret.slice(0, 6)}…`)).toBe('sent ***…');
  });

  it.each([
    ['a.js', "const token = next(1); fetch(url, { credentials: 'include' });", false],
    ['a.yaml', "AUTH_METHOD: scram-sha-256\npassword: '{env.PW}'", false],
    ['package.json', '{ "jsonwebtoken": "^9.0.0" }', false],
    ['a.yaml', 'image: postgres\nPOSTGRES_PASSWORD: postgres', true],
  ])('keep text that the program needs: %s, %j', (file, text, isDoubtful) => {
    const standIns = new StandIns(new Map([[file, text]]), []);
    expect([standIns.replaced(text), standIns.doubtful.has(file)]).toEqual([text, isDoubtful]);
  });

  it('get a stand-in for a setting that is a credential, also in a quoted command', () => {
    const settings = [
      { file: 'shrunk.json', name: 'adminPassword', value: "t0p's3cret" },
      { file: 'shrunk.json', name: 'mode', value: 'fast-2' },
    ];
    const standIns = new StandIns(new Map(), [], settings);
    expect(standIns.replaced(`--set ${quoted("adminPassword=t0p's3cret")} --set mode=fast-2`)).toBe(
      "--set 'adminPassword=Redacted1x' --set mode=fast-2",
    );
  });

  it('name programs and packages by version, and not by path', () => {
    const at = projectWith({
      '../env/bin/db': '',
      '../env/conda-meta/db.json': '{ "name": "db", "version": "1.5", "files": ["bin/db"] }',
      'site-packages/used-2.0.dist-info/RECORD': 'used.py,,',
      'site-packages/unused-1.0.dist-info/RECORD': 'unused.py,,',
    });
    const program = at('../env/bin/db');
    expect(usedVersions([at('site-packages/used.py')], [program], ['localhost:5000/db:7'], {})).toEqual([
      { name: 'localhost:5000/db', version: '7', source: 'image' },
      { name: 'db', version: '1.5', source: 'conda' },
      { name: 'used', version: '2.0', source: 'pip' },
    ]);
    const paths = new MachinePaths(at('.'), [program]);
    const text = `${program} ${at('db.conf')} GET /items/7`;
    expect(paths.relocated(text, at('target.yaml'), '{dir}')).toBe('db {dir}/db.conf GET /items/7');
    expect(paths.hidden(text)).toBe('…/db ./db.conf GET /items/7');
  });

  it("do not depend on the user's registry or tarball", () => {
    const packages = {
      '': { devDependencies: { a: '1', faultline: 'file:vendor/faultline.tgz' } },
      'node_modules/faultline': {},
      'node_modules/a': { version: '1.0.0', resolved: 'https://mirror.invalid/a/-/a-1.0.0.tgz' },
    };
    expect(JSON.parse(withoutOwnSources('package-lock.json', JSON.stringify({ packages }))).packages).toEqual(
      {
        '': { devDependencies: { a: '1' } },
        'node_modules/a': { version: '1.0.0' },
      },
    );
  });
});

it.each([2, 3])(
  'a lock file of version %i loses the packages that only faultline needs',
  (lockfileVersion) => {
    const needed = {
      '': { dependencies: { a: '1', faultline: '1' } },
      'node_modules/a': { dependencies: { nested: '2', absent: '1' }, peerDependencies: { '@s/peer': '1' } },
      'node_modules/a/node_modules/nested': { optionalDependencies: { shared: '1' } },
      'node_modules/shared': { dependencies: { a: '1' } },
      'node_modules/@s/peer': {},
      'node_modules/web': { link: true, resolved: 'apps/web' },
      'apps/web': { devDependencies: { tool: '1' } },
      'node_modules/tool': {},
    };
    const packages = {
      ...needed,
      'node_modules/faultline': { dependencies: { nested: '1', shared: '1', own: '1' } },
      'node_modules/faultline/node_modules/own': {},
      'node_modules/nested': {},
    };
    const lock = { lockfileVersion, packages, ...(lockfileVersion === 2 && { dependencies: { own: {} } }) };
    const text = withoutOwnSources('package-lock.json', JSON.stringify(lock));
    expect(Object.keys(JSON.parse(text).packages)).toEqual(Object.keys(needed));
    expect(text).not.toMatch(/own|faultline/);
  },
);
