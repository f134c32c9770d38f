/** `npm run docs`: writes the generated pages. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { PROJECT } from '../paths.ts';
import { PAGES } from './pages.ts';

for (const [file, generate] of Object.entries(PAGES))
  writeFileSync(path.join(PROJECT, file), await generate());
