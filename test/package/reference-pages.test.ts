/** The generated reference pages match the code. `npm run docs` regenerates them. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { apiPage } from './api-page.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

it.each([['api.md', 'the entry points export', () => apiPage(ROOT)]])(
  '%s says what %s',
  async (page, _, generate) => {
    const message = `docs/reference/${page} is out of date: run "npm run docs"`;
    await expect(generate(), message).toMatchFileSnapshot(`../../docs/reference/${page}`);
  },
);
