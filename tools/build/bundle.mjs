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
/** By importer. Other dynamic imports, such as the remaining commands, load the unbundled files. */
const BUNDLED_IMPORTS = { 'src/cli/invocation.js': './parse.js', 'src/cli/commands.js': './check.js' };
/** Every check loads it. Any other library stays external. */
const INLINED_LIBRARY = 'valibot';
/** Without the compressor, declarations stay as they are. ASCII keeps the source a one-byte string. */
const MINIFY = { compress: false, mangle: true, codegen: { removeWhitespace: true, asciiOnly: true } };
const MANIFEST_WRITER = 'src/cli/listing.js';

async function bundle(root) {
  const dist = path.join(root, 'dist');
  const outdir = path.join(dist, 'bundle');
  rmSync(outdir, { recursive: true, force: true });
  if (!existsSync(path.join(dist, ENTRY))) return;
  const libraries = await bundleLibraries(root, writeBundle);
  const modules = await writeBundle(path.join(outdir, path.basename(ENTRY)), {
    input: path.join(dist, ENTRY),
    // Lets the bundle drop the parts of the SDK that no checker uses.
    treeshake: { moduleSideEffects: false },
    optimization: { inlineConst: { mode: 'all' } },
    plugins: [ownModules(dist)],
  });
  writeFileSync(path.join(outdir, 'LICENSES.txt'), licencesOf([...libraries, ...modules]));
  const { writeManifest } = await import(pathToFileURL(path.join(dist, MANIFEST_WRITER)).href);
  await writeManifest();
}

/**
 * Returns the bundled source files. V8 folds a top-level `const` into optimized code, but not a `var` or an
 * import, which slows the hot loops. Hence one file, and Rolldown: esbuild writes `var` for `const`.
 */
async function writeBundle(file, options) {
  const { build } = await import('rolldown');
  const { output } = await build({
    ...options,
    platform: 'node',
    checks: { pluginTimings: false },
    output: { file, comments: false, minify: MINIFY },
  });
  return output[0].moduleIds;
}

function ownModules(dist) {
  const nameOf = (file) => path.relative(dist, file).split(path.sep).join('/');
  return {
    name: 'own-modules',
    resolveId(specifier, importer, { kind }) {
      if (importer === undefined || specifier === INLINED_LIBRARY) return null;
      if (!specifier.startsWith('.')) return { id: specifier, external: true };
      const name = nameOf(path.join(path.dirname(importer), specifier));
      const isLeftOut = kind === 'dynamic-import' || name.startsWith('bundle/');
      return isLeftOut ? { id: `../${name}`, external: true } : null;
    },
    load(file) {
      if (!file.startsWith(dist)) return null;
      if (nameOf(file) === PRELOADED) return preloadedCheckers(dist);
      // Each module keeps its own location, from which it finds plug-ins and assets.
      const url = `new URL(${JSON.stringify(`../${nameOf(file)}`)}, import.meta.url).href`;
      const code = readFileSync(file, 'utf8').replaceAll('import.meta.url', url);
      return nameOf(file) in BUNDLED_IMPORTS ? withStaticImport(code, BUNDLED_IMPORTS[nameOf(file)]) : code;
    },
  };
}

/** A module that is initialized lazily cannot have constants. */
function withStaticImport(code, specifier) {
  const dynamic = `await import('${specifier}')`;
  if (!code.includes(dynamic)) throw new Error(`expected ${dynamic} in a module of BUNDLED_IMPORTS`);
  return `import * as eager from '${specifier}';\n${code.replace(dynamic, 'eager')}`;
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
