import { mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { InProcessUser } from './in-process.ts';

describe.concurrent('faultline init', () => {
  it('creates the missing files, never overwrites one, and points the CI job at the target', async () => {
    const user = new InProcessUser();
    mkdirSync(path.join(user.dir, 'faults'));
    user.write('faults/workload.ts', 'mine');
    expect(await user.runJson('init faults')).toMatchObject({
      exitCode: 0,
      created: [
        'faults/target.ts',
        'faults/server/server.mjs',
        'faults/chaos.test.ts',
        'faults/suite.yaml',
        expect.any(String),
      ],
      skipped: ['faults/workload.ts'],
      next: expect.stringMatching(/^npx --no-install faultline test \.\/faults\/target\.ts --on sim /),
    });
    expect(user.read('faults/workload.ts')).toBe('mine');
    const { steps } = parse(user.read('.github/workflows/faultline.yml')).jobs.chaos;
    const { tests } = parse(user.read(steps.at(-1).with.suite));
    expect(tests).toMatchObject([{ targets: './faults/target.ts', on: 'sim' }]);
  });

  it.each([
    ['../elsewhere', /must be inside the current one/],
    ['a;b', /only letters, digits/],
    ['file', /cannot create file\/target\.ts/],
  ])('rejects the directory %s and writes nothing', async (directory, message) => {
    const user = new InProcessUser({ file: '' });
    const { exitCode, stderr } = await user.run(`init ${directory}`);
    expect(stderr).toMatch(message);
    expect({ exitCode, files: readdirSync(user.dir) }).toEqual({ exitCode: 254, files: ['file'] });
  });
});
