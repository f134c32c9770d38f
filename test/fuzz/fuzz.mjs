/**
 * Bundles the fuzz command with every fuzzer (`testing/NAME.fuzz.ts`) of the checkers and the protocols, and
 * runs it. The built package contains neither tests nor fast-check, and Node cannot load TypeScript.
 */
import { mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('../..', import.meta.url));
const files = ['checkers', 'src/protocols']
  .flatMap((top) =>
    readdirSync(path.join(root, top), { recursive: true }).map((file) => path.join(top, file)),
  )
  .filter((file) => file.endsWith('.fuzz.ts'))
  .sort();
const imports = files.map((file, i) => `import f${i} from './${file.split(path.sep).join('/')}';`);
const contents = `${imports.join('\n')}
import { main } from './test/fuzz/main.ts';
await main([${files.map((_, i) => `f${i}`).join(', ')}].flat());
`;
const outfile = path.join(root, '.cache', 'fuzz.mjs');
mkdirSync(path.dirname(outfile), { recursive: true });
await build({
  stdin: { contents, resolveDir: root, loader: 'ts' },
  outfile,
  bundle: true,
  platform: 'node',
  format: 'esm',
  packages: 'external',
  sourcemap: 'inline',
  logLevel: 'error',
});
await import(pathToFileURL(outfile).href);
