/**
 * Stored files are data. Every module here that must not run would write a marker file into the test's own
 * directory.
 */
import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser as User } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

const author = new User({ 'forgetful.ts': FORGETFUL });

beforeAll(async () => {
  const { valid } = await author.runJson(
    'test ./forgetful.ts --nemesis kill --nemesis-interval 0.2 -t 1 -s 1 --rate 30 --no-report',
  );
  expect(valid).toBe(false);
});

/** Another user, who has received a copy of the run as `artifact`. */
class Recipient extends User {
  constructor(files: Record<string, string> = {}) {
    super(files);
    cpSync(path.join(author.dir, 'runs', author.runs()[0]!), this.path('artifact'), { recursive: true });
  }

  path(name: string): string {
    return path.join(this.dir, name);
  }

  edit(name: string, fields: object): void {
    this.write(name, JSON.stringify({ ...JSON.parse(this.read(name)), ...fields }));
  }

  get marking(): string {
    return `import { writeFileSync } from 'node:fs'; writeFileSync(${JSON.stringify(this.path('marker'))}, '');`;
  }

  get isMarked(): boolean {
    return existsSync(this.path('marker'));
  }
}

describe.concurrent('a module inside the run directory', () => {
  const received = (fields: object) => {
    const user = new Recipient();
    user.write('artifact/planted.mjs', user.marking);
    user.edit('artifact/scenario.json', fields);
    return user;
  };

  it.each(['replay', 'shrink', 'explain'])('is not loaded by %s', async (command) => {
    const user = received({ target: './artifact/planted.mjs' });
    expect(await user.runJson(`${command} artifact`)).toMatchObject({
      exitCode: 254,
      error: {
        code: 'untrusted-module',
        message: expect.stringContaining('--module ./artifact/planted.mjs'),
      },
    });
    expect(user.isMarked).toBe(false);
  });

  it('is not loaded by test FILE.json', async () => {
    const user = received({ bug: './artifact/planted.mjs', target: 'raft' });
    const [scenario, plan] = ['scenario', 'plan'].map((name) =>
      JSON.parse(user.read(`artifact/${name}.json`)),
    );
    const failure = { checker: 'linearizable', type: 'nonlinearizable' };
    user.write('shrunk.json', JSON.stringify({ version: 1, scenario, plan, failure }));
    expect((await user.runJson('test shrunk.json')).error?.code).toBe('untrusted-module');
    expect(user.isMarked).toBe(false);
  });

  it('is not needed by check if it is the target', async () => {
    const user = received({ target: './artifact/planted.mjs' });
    expect(await user.runJson('check artifact')).toMatchObject({ exitCode: 1, valid: false });
    expect(user.isMarked).toBe(false);
  });

  it.each([
    ['check artifact', { workload: './artifact/planted.mjs' }],
    ['check artifact --checker linearizable', { nemeses: ['./artifact/planted.mjs'] }],
    ['report artifact', { workload: './artifact/planted.mjs' }],
  ])('is not loaded by %s', async (command, fields) => {
    const user = received(fields);
    rmSync(user.path('artifact/result.json'));
    expect((await user.runJson(command)).error?.code).toBe('untrusted-module');
    expect(user.isMarked).toBe(false);
  });
});

describe.concurrent("the user's own module", () => {
  it('is found from another directory of the project, and announced', async () => {
    const user = new Recipient({ 'forgetful.ts': FORGETFUL, 'package.json': '{}' });
    mkdirSync(user.path('docs'));
    const inDocs = Object.assign(new User(), { dir: user.path('docs') });
    const { stdout, stderr, exitCode } = await inDocs.run('replay ../artifact --json');
    expect(stderr).toContain('loading the target ../forgetful.ts from the current project');
    expect(exitCode).toBe(1);
    expect(JSON.parse(stdout).traceHash).toBe(JSON.parse(user.read('artifact/result.json')).traceHash);
  });

  it('can be given on the command line', async () => {
    const given = path.join(author.dir, 'forgetful.ts');
    const { stderr, exitCode } = await new Recipient().run(`replay artifact --module ${given}`);
    expect(stderr).toMatch(/loading the target \S+forgetful\.ts from the command line/);
    expect(exitCode).toBe(1);
  });
});

it.concurrent('heal runs no stored command', async () => {
  const user = new Recipient();
  const running = (undos: string[][]) => JSON.stringify({ control: null, processes: [], undos });
  user.write('artifact/running.json', running([['touch', user.path('marker')]]));
  const { error, exitCode } = await user.runJson('heal artifact');
  expect([exitCode, error?.message]).toEqual([254, expect.stringMatching(/running\.json was not healed/)]);
  expect(user.isMarked).toBe(false);
});

describe.concurrent('report', () => {
  it('does not write through a link', async () => {
    const user = new Recipient({ 'precious.txt': 'precious' });
    symlinkSync('../precious.txt', user.path('artifact/report.html'));
    expect((await user.run('report artifact')).exitCode).toBe(0);
    expect(user.read('precious.txt')).toBe('precious');
    expect(lstatSync(user.path('artifact/report.html')).isFile()).toBe(true);
  });

  it("names a run whose anomaly's detail is damaged", async () => {
    const user = new Recipient();
    const result = user.read('artifact/result.json');
    user.write(
      'artifact/result.json',
      result.replaceAll('"linearized": [', '"linearized": [null, null], "was": ['),
    );
    const { error, exitCode } = await user.runJson('report artifact');
    expect([exitCode, error?.message]).toEqual([
      254,
      expect.stringContaining('result of artifact cannot be rendered'),
    ]);
  });

  it('does not read through a link', async () => {
    const user = new Recipient({ 'precious.txt': 'precious\n' });
    mkdirSync(user.path('artifact/logs'), { recursive: true });
    symlinkSync('../../precious.txt', user.path('artifact/logs/n9.log'));
    expect((await user.runJson('report artifact')).error).toMatchObject({ code: 'unsafe-path' });
    expect(existsSync(user.path('artifact/report.html'))).toBe(false);
  });
});

it.concurrent('replay rejects a plan of a newer version', async () => {
  const user = new Recipient({ 'forgetful.ts': FORGETFUL });
  user.edit('artifact/plan.json', { version: 2 });
  expect((await user.runJson('replay artifact')).error).toEqual({
    code: 'newer-run',
    message: expect.stringMatching(/plan\.json was written by a newer faultline/),
  });
});

it.concurrent('serve --export names a damaged run and exports the others', async () => {
  const user = new Recipient();
  for (const name of ['damaged', 'whole'])
    cpSync(user.path('artifact'), user.path(`runs/${name}`), { recursive: true });
  user.edit('runs/damaged/result.json', { results: 7 });
  const { stderr, exitCode } = await user.run('serve --export site');
  expect(stderr).toContain('runs/damaged/result.json is damaged: results must be a list, not 7');
  expect(exitCode).toBe(0);
  expect(JSON.parse(user.read('site/runs/whole/index.json')).result.valid).toBe(false);
  expect(user.read('site/runs/damaged/index.html')).toContain('is damaged');
});

it.concurrent('a key cannot clear the terminal, issue a CI command or start a line', async () => {
  const key = 'k\n::error::INJECTED\n\u001b[2J\u001b]0;TITLE\u0007<b>';
  const history = [
    { type: 'invoke', f: 'write', value: 1 },
    { type: 'ok', f: 'write', value: 1 },
    { type: 'invoke', f: 'read', value: null },
    { type: 'ok', f: 'read', value: 2 },
  ].map((op, time) => JSON.stringify({ time, process: 0, key, ...op }));
  const user = new User({ 'key.jsonl': history.join('\n') });
  const { stdout, stderr, exitCode } = await user.run(
    'check key.jsonl --no-report --results summary.md,github',
  );
  expect(exitCode).toBe(1);
  expect(stdout).toContain('k\\n::error::INJECTED\\n\\u001b[2J');
  expect((stdout + stderr).replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  const commands = `${stdout}\n${stderr}`.split('\n').filter((line) => line.trimStart().startsWith('::'));
  expect(commands).toEqual([expect.stringMatching(/^::error title=history/)]);
  expect(user.read('summary.md')).toContain('&lt;b&gt;');
});

it.concurrent('a suite with 10^9 cells is rejected', async () => {
  const thousand = (prefix: string) => Array.from({ length: 1000 }, (_, i) => prefix + i).join(', ');
  const test = `{ targets: [${thousand('./t')}], on: [${thousand('d')}], nemeses: [${thousand('n')}] }`;
  const { error } = await new User({ 'huge.yaml': `tests:\n  - ${test}` }).runJson('suite huge.yaml');
  expect(error?.message).toMatch(/huge\.yaml, line 2: .* 1.000.000.000 test cases; the limit is 10.000/);
});

describe.concurrent('a suite directory', () => {
  const SUITE = 'suite s.yaml --night one --shard 1/1 --jobs 1 --out shard';
  const FILE =
    'shrink: 0\ntests: [{ targets: ./forgetful.ts, nemeses: kill, nemesis-interval: 0.2, time-limit: 1, rate: 30, seeds: 5 }]';
  let made: User;
  beforeAll(async () => {
    made = new User({ 'forgetful.ts': FORGETFUL, 's.yaml': FILE });
    expect((await made.run(SUITE)).exitCode).toBe(1);
  });

  function received() {
    const user = new Recipient({ 'forgetful.ts': FORGETFUL, 's.yaml': FILE, 'precious.json': '"precious"' });
    cpSync(path.join(made.dir, 'shard'), user.path('shard'), { recursive: true, verbatimSymlinks: true });
    const failure = readdirSync(user.path('shard/failures')).find((name) => name.endsWith('.json'));
    return { user, failure: `shard/failures/${failure}` };
  }

  it('cannot make --resume load a module', async () => {
    const { user, failure } = received();
    rmSync(user.path(failure));
    user.write('shard/planted.mjs', user.marking);
    const results = user.read('shard/results.jsonl');
    user.write(
      'shard/results.jsonl',
      results.replaceAll('"target":"./forgetful.ts"', '"target":"./shard/planted.mjs"'),
    );
    expect((await user.runJson(`${SUITE} --resume`)).error?.message).toContain('./shard/planted.mjs');
    expect(user.isMarked).toBe(false);
  });

  it('cannot make merge read a file outside it', async () => {
    const { user, failure } = received();
    user.edit(failure, { shrunk: { size: '', steps: [], file: '../precious.json', report: null } });
    const { error } = await user.runJson('merge shard --out merged');
    expect(error?.message).toContain('shrunk.file must be a path inside the suite directory');
  });

  it('is merged without its links', async () => {
    const { user } = received();
    symlinkSync(user.path('precious.json'), user.path('shard/runs/link.json'));
    expect((await user.run('merge shard --out merged')).exitCode).toBe(1);
    expect(readdirSync(user.path('merged/runs'))).toEqual([expect.stringMatching(/forgetful-register/)]);
  });
});
