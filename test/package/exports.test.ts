/** A released export stays forever, so each addition must be deliberate, and documented. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { section } from '../../tools/docs/api-page.ts';
import { entryPoints, isDeprecated } from '../../tools/docs/exports.ts';

const ROOT = new URL('../../', import.meta.url);
const read = (file) => readFileSync(new URL(file, ROOT), 'utf8');
const entries = entryPoints(read);
const load = createRequire(import.meta.url);

it('the entry points export exactly the pinned names', async () => {
  const lines = [...entries].flatMap(([entry, all]) =>
    all.map(
      (each) =>
        `${entry} ${each.name}${each.isType ? ' type' : ''}${isDeprecated(each) ? ' deprecated' : ''}\n`,
    ),
  );
  const message = 'if users are meant to get this change, run this test with --update';
  await expect(lines.sort().join(''), message).toMatchFileSnapshot('exports.txt');
});

it.each([...entries])('the build of %s has these values and no others', (entry, all) => {
  const values = all.filter(({ isType }) => !isType).map(({ name }) => name.split('.')[0]);
  expect(Object.keys(load(entry)).sort()).toEqual([...new Set(values)].sort());
});

it('the SDK and the entry points name each export', () => {
  const api = readdirSync(new URL('src/api', ROOT), { recursive: true }).map((file) => `src/api/${file}`);
  const barrels = ['src/index.ts', ...api.filter((file) => file.endsWith('.ts'))];
  expect(barrels.filter((file) => /^export (type )?\* from/m.test(read(file)))).toEqual([]);
});

describe('the API page', () => {
  const page = (module, specifier = 'other') => {
    const files = {
      'package.json': JSON.stringify({ name: 'p', exports: { '.': { types: './dist/src/api/p.d.ts' } } }),
      'src/api/p.ts': `export {\n${specifier} } from '../time-limit.ts';`,
      'src/time-limit.ts': `/** The opening comment of the file. */\n\n${module}`,
    };
    const sample = (file) => files[file];
    return section(sample, entryPoints(sample).get('p')).join('\n');
  };

  it('describes an export by the first sentence of its comment', () => {
    const text = page(
      '/** Does the other thing. In detail. */\n// a note\nexport function other(a, b = 1) {}',
    );
    expect(text).toMatch(/\[`other\(a, b\?\)`\]\(..\/..\/src\/time-limit.ts\): Does the other thing\.$/);
  });

  it('takes the opening comment of a file that is named after the export', () => {
    expect(page('export const timeLimit = 1;', 'timeLimit')).toContain('The opening comment');
  });

  it.each(['export const other = 1;', 'export type other = 1;', 'class other {}\nexport { other };'])(
    'rejects a supported export without a comment: %s',
    (module) => expect(() => page(module)).toThrow('without a doc comment: other (src/time-limit.ts)'),
  );

  it('only lists a deprecated name', () => {
    expect(page('export const other = 1;', '/** @deprecated Internal. */\nother')).toMatch(
      /renamed\.\n`other`$/,
    );
  });
});
