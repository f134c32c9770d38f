import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { latestChanges, mismatches } from '../../tools/release.mjs';

/** A file as the last release had it: between releases, the changelog starts with unreleased changes. */
const read = (file) =>
  readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8').replace(
    /^## Unreleased\n.*?(?=^## )/ms,
    '',
  );
const { version, dependencies, devDependencies } = JSON.parse(read('package.json'));

it('names one version everywhere', () => expect(mismatches(`v${version}`, read)).toEqual([]));

it('rejects a release whose changelog has unreleased changes', () => {
  const edited = (file) => (file === 'CHANGELOG.md' ? `## Unreleased\n\n- a\n\n${read(file)}` : read(file));
  expect(mismatches(`v${version}`, edited)).toEqual([
    `CHANGELOG.md has Unreleased, but the tag is v${version}`,
  ]);
});

it.each(['package.json', 'package-lock.json', 'CHANGELOG.md', 'docs/getting-started.md'])(
  'rejects a release whose %s has another version',
  (stale) => {
    const edited = (file) => (file === stale ? read(file).replace(version, '0.0.9') : read(file));
    expect(mismatches(`v${version}`, edited)).toEqual([`${stale} has 0.0.9, but the tag is v${version}`]);
  },
);

it('takes the notes from the first section of the changelog', () => {
  const changelog = '# Changelog\n\n## 2.0.0\n\n### New\n\n- b\n\n## 1.0.0\n\n- a\n';
  expect(latestChanges(() => changelog)).toEqual({ version: '2.0.0', notes: '### New\n\n- b' });
});

it('pins the dependencies whose internals are used', () => {
  const section = read('CONTRIBUTING.md').split('### Pinned dependencies')[1].split('\n#')[0];
  const names = [...section.matchAll(/^\| (`.*?) \|/gm)].flatMap(([, cell]) => cell.match(/[\w@/-]+/g));
  expect(names).toContain('ssh2');
  const ranges = { ...dependencies, ...devDependencies };
  expect(names.filter((name) => !/^\d+\.\d+\.\d+$/.test(ranges[name]))).toEqual([]);
});
