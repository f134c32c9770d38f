/**
 * Bundles `faultline check` with all checkers into `dist/bundle`. Loading its 600 modules one by one takes
 * several times as long as checking a typical history. Everything else stays unbundled, because user modules
 * must share one copy of the SDK with it; src/cli/standalone.ts decides which copy runs.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const ENTRY = 'src/cli/standalone.js';
const PRELOADED = 'src/catalog/preloaded.js';
/** Other dynamic imports, such as the remaining commands, are left to load the unbundled files. */
const BUNDLED_IMPORTS = ['src/cli/parse.js', 'src/cli/check.js'];
/** The libraries that every check loads. Any other stays external. */
const LIBRARIES = ['valibot', 'yargs', 'yargs-parser', 'y18n', 'escalade', 'get-caller-file'];
/** yargs needs these only to lay out its own help, which is never shown; they take long to initialize. */
const LAYOUT_LIBRARIES = ['cliui', 'string-width'];

async function bundle(root) {
  const dist = path.join(root, 'dist');
  const outdir = path.join(dist, 'bundle');
  rmSync(outdir, { recursive: true, force: true });
  if (!existsSync(path.join(dist, ENTRY))) return;
  const { build } = await import('esbuild');
  await build({
    entryPoints: [path.join(dist, ENTRY)],
    absWorkingDir: root,
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    minify: true,
    lineLimit: 500,
    logLevel: 'error',
    plugins: [ownModules(dist)],
  });
  const licences = LIBRARIES.map((name) => {
    const directory = path.join(root, 'node_modules', name);
    const file = readdirSync(directory).find((each) => /^licen[sc]e/i.test(each));
    return `${name}\n\n${readFileSync(path.join(directory, file), 'utf8')}`;
  });
  writeFileSync(path.join(outdir, 'LICENSES.txt'), licences.join('\n\n'));
}

function ownModules(dist) {
  const nameOf = (file) => path.relative(dist, file).split(path.sep).join('/');
  return {
    name: 'own-modules',
    setup(build) {
      build.onResolve({ filter: /^[^./]/ }, ({ path: name, kind }) => {
        if (kind === 'entry-point' || LIBRARIES.includes(name.split('/')[0])) return undefined;
        if (LAYOUT_LIBRARIES.includes(name)) return { path: name, namespace: 'unused' };
        return { path: name, external: true, sideEffects: false };
      });
      build.onLoad({ filter: /./, namespace: 'unused' }, ({ path: name }) => ({
        contents: `export default () => { throw new Error('${name} is not in the bundle'); };`,
      }));
      build.onResolve({ filter: /^\./ }, ({ path: specifier, resolveDir, kind }) => {
        const file = path.join(resolveDir, specifier);
        if (nameOf(file).startsWith('../')) return undefined;
        if (kind === 'dynamic-import' && !BUNDLED_IMPORTS.includes(nameOf(file)))
          return { path: `../${nameOf(file)}`, external: true };
        // Lets the bundle drop the parts of the SDK that no checker uses.
        return { path: file, sideEffects: false };
      });
      build.onLoad({ filter: /\.js$/ }, ({ path: file }) => {
        if (nameOf(file).startsWith('../')) return undefined;
        if (nameOf(file) === PRELOADED) return { contents: preloadedCheckers(dist) };
        // Each module keeps its own location, from which it finds plug-ins and assets.
        const url = `new URL(${JSON.stringify(`../${nameOf(file)}`)}, import.meta.url).href`;
        return { contents: readFileSync(file, 'utf8').replaceAll('import.meta.url', url) };
      });
    },
  };
}

function preloadedCheckers(dist) {
  const files = readdirSync(path.join(dist, 'checkers'))
    .map((name) => (name.endsWith('.js') ? `checkers/${name}` : `checkers/${name}/index.js`))
    .filter((file) => existsSync(path.join(dist, file)))
    .sort();
  const imports = files.map((file, i) => `import plugin${i} from '../../${file}';`);
  const entries = files.map((file, i) => `['${file}', plugin${i}]`);
  return `${imports.join('\n')}\nexport const PRELOADED = new Map([${entries.join(', ')}]);`;
}

await bundle(process.cwd());
