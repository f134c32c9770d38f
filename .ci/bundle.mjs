/**
 * Bundles `faultline check` with all checkers into `dist/bundle`. Loading its 600 modules one by one takes
 * several times as long as checking a typical history. Everything else stays unbundled, because user modules
 * must share one copy of the SDK with it; src/cli/standalone.ts decides which copy runs. The libraries and
 * the manifest for `faultline list` go into the same directory.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleLibraries, licencesOf } from './bundle-libraries.mjs';

const ENTRY = 'src/cli/standalone.js';
const PRELOADED = 'src/catalog/preloaded.js';
/** Other dynamic imports, such as the remaining commands, are left to load the unbundled files. */
const BUNDLED_IMPORTS = ['src/cli/parse.js', 'src/cli/check.js'];
/** Every check loads it. Any other library stays external. */
const INLINED_LIBRARY = 'valibot';
const MANIFEST_WRITER = 'src/cli/listing.js';

async function bundle(root) {
  const dist = path.join(root, 'dist');
  const outdir = path.join(dist, 'bundle');
  rmSync(outdir, { recursive: true, force: true });
  if (!existsSync(path.join(dist, ENTRY))) return;
  const { build } = await import('esbuild');
  const options = {
    absWorkingDir: root,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    minify: true,
    lineLimit: 500,
    logLevel: 'error',
    metafile: true,
  };
  const inputs = await bundleLibraries(build, options);
  const { metafile } = await build({
    ...options,
    entryPoints: [path.join(dist, ENTRY)],
    outdir,
    splitting: true,
    plugins: [ownModules(dist)],
  });
  const licences = licencesOf(root, [...inputs, ...Object.keys(metafile.inputs)]);
  writeFileSync(path.join(outdir, 'LICENSES.txt'), licences);
  const { writeManifest } = await import(pathToFileURL(path.join(dist, MANIFEST_WRITER)).href);
  await writeManifest();
}

function ownModules(dist) {
  const nameOf = (file) => path.relative(dist, file).split(path.sep).join('/');
  return {
    name: 'own-modules',
    setup(build) {
      build.onResolve({ filter: /^[^./]/ }, ({ path: name, kind }) => {
        if (kind === 'entry-point' || name === INLINED_LIBRARY) return undefined;
        return { path: name, external: true, sideEffects: false };
      });
      build.onResolve({ filter: /^\./ }, ({ path: specifier, resolveDir, kind }) => {
        const file = path.join(resolveDir, specifier);
        if (nameOf(file).startsWith('../')) return undefined;
        const isLeftOut = kind === 'dynamic-import' && !BUNDLED_IMPORTS.includes(nameOf(file));
        if (isLeftOut || nameOf(file).startsWith('bundle/'))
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
