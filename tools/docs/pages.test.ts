/** The generated pages match the code. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { PROJECT } from '../paths.ts';
import { PAGES, readPage } from './pages.ts';

it.each(Object.entries(PAGES))('%s is current', async (file, generate) => {
  expect(readPage(file), `${file} is out of date: run "npm run docs"`).toBe(await generate());
});

it('the contents link to every page of the manual', () => {
  const pages = readdirSync(path.join(PROJECT, 'docs'), { recursive: true }).filter(
    (file) => file.endsWith('.md') && file !== 'README.md',
  );
  expect(pages).toContain('concepts.md');
  expect(pages.filter((page) => !readPage('docs/llms.txt').includes(`](${page})`))).toEqual([]);
});
