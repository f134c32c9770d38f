/**
 * Bundles the libraries that consist of many ES modules, each into one file in `dist/bundle`, and points the
 * compiled code at those files. Node takes about a millisecond per module, and d3 alone has more than 500.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** yargs needs these only to lay out its own help, which is never shown; they take long to initialize. */
const unused = (name) => `export default () => { throw new Error('${name} is not in the bundle'); };`;

const LIBRARIES = {
  yargs: {
    importer: 'src/cli/parse.js',
    exports: 'default',
    replaced: { cliui: unused('cliui'), 'string-width': unused('string-width') },
  },
  'd3-node': {
    importer: 'reports/html/charts/pad.js',
    exports: 'D3Node',
    replaced: {
      // The parts that reports/html/d3-node.d.ts declares.
      d3: "export * from 'd3-scale'; export * from 'd3-selection'; export * from 'd3-shape';",
      jsdom: readFileSync(new URL('./chart-dom.mjs', import.meta.url), 'utf8'),
    },
  },
};

/** Returns the bundled source files. */
export async function bundleLibraries(root, writeBundle) {
  const inputs = [];
  for (const [name, { importer, exports, replaced }] of Object.entries(LIBRARIES)) {
    const outfile = path.join(root, 'dist/bundle', `${name}.js`);
    const plugins = [replacing({ ...replaced, entry: `export { ${exports} } from '${name}';` })];
    inputs.push(...(await writeBundle(outfile, { input: 'entry', cwd: root, plugins })));
    redirect(path.join(root, 'dist', importer), name, outfile);
  }
  return inputs;
}

/** By convention, the id of a module without a file starts with a NUL. */
function replacing(replaced) {
  return {
    name: 'replaced-modules',
    resolveId: (name) => (Object.hasOwn(replaced, name) ? `\0${name}` : null),
    load: (id) => (id.startsWith('\0') ? replaced[id.slice(1)] : null),
  };
}

/** The compiler is incremental, so the importer may have been redirected by an earlier build. */
function redirect(importer, name, outfile) {
  const specifier = `'${path.relative(path.dirname(importer), outfile).split(path.sep).join('/')}'`;
  const text = readFileSync(importer, 'utf8').replaceAll(`'${name}'`, specifier);
  if (!text.includes(specifier)) throw new Error(`${importer} no longer imports ${name}`);
  writeFileSync(importer, text);
}

/** The licences of the packages that these files belong to. */
export function licencesOf(inputs) {
  const directories = inputs.flatMap(
    (file) => /^.*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0] ?? [],
  );
  return [...new Set(directories)]
    .sort()
    .map((directory) => {
      const { name, license, author } = JSON.parse(
        readFileSync(path.join(directory, 'package.json'), 'utf8'),
      );
      const file = readdirSync(directory).find((entry) => /^licen[sc]e/i.test(entry));
      const text =
        file === undefined ? `${license}, by ${author}\n` : readFileSync(path.join(directory, file));
      return `${name}\n\n${text}`;
    })
    .join('\n\n');
}
