/** The generated pages match the code. */
import { expect, it } from 'vitest';
import { PAGES, readPage } from './pages.ts';

it.each(Object.entries(PAGES))('%s is current', async (file, generate) => {
  expect(readPage(file), `${file} is out of date: run "npm run docs"`).toBe(await generate());
});
