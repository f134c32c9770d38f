import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { CASES, parseCase, readCases } from './case.ts';

const bugs = readCases();
const fileText = (name: string, file: string): string => readFileSync(path.join(CASES, name, file), 'utf8');

describe('the published bugs', () => {
  it('are distinct, and at most three come from one project', () => {
    expect(new Set(bugs.map(({ link }) => link)).size).toBe(bugs.length);
    const projects = bugs.map(({ link }) => link.split('/').slice(2, 5).join('/'));
    for (const project of projects)
      expect(projects.filter((each) => each === project).length, project).toBeLessThanOrEqual(3);
  });

  it.each(bugs)('$name has a later fix, its programs and a seeded aimed run', ({ name, affected, fixed }) => {
    expect(affected.localeCompare(fixed, 'en', { numeric: true })).toBeLessThan(0);
    const programs = fileText(name, 'target.yaml').match(/(?<=\{dir\}\/)[\w-]+\.\w+/g) ?? [];
    expect(programs).not.toEqual([]);
    expect(readdirSync(path.join(CASES, name))).toEqual(expect.arrayContaining(programs));
    expect(parse(fileText(name, 'aimed.yaml')).seed).toBeTypeOf('number');
  });

  it('are selected by name', () => {
    expect(readCases('^ioredis-s').map(({ name }) => name)).toEqual(['ioredis-script']);
    expect(() => readCases('^absent$')).toThrow(/no case matches .* ioredis-script/);
  });

  it('must pin their versions', () => {
    const text = fileText('ioredis-script', 'case.yaml');
    expect(() => parseCase('a', text.replace('fixed: ', 'fixed: ^'))).toThrow(/a\/case.yaml.*exact version/);
    expect(() => parseCase('a', text.replace(/publishedBefore.*/, ''))).toThrow('publishedBefore');
  });
});
