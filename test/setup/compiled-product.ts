/**
 * A Vite plug-in that makes tests import the product from `dist/`, which Node then loads natively. Vitest
 * would transform every module, turn each use of an import into a getter call, and warm up that copy beside
 * the compiled one that the command-line tests use.
 */
import path from 'node:path';
import type { Plugin } from 'vite';

const PRODUCT = /^(src|checkers|nemeses|reports|targets|workloads)\/.*\.ts$/;
const NOT_COMPILED = /\.test\.ts$|\/testing\//;

export function compiledProduct(root: string): Plugin {
  return {
    name: 'compiled-product',
    enforce: 'pre',
    async resolveId(specifier, importer, options) {
      const resolved = await this.resolve(specifier, importer, options);
      if (resolved === null || !path.isAbsolute(resolved.id)) return resolved;
      const file = path.relative(root, resolved.id).replaceAll(path.sep, '/');
      if (!PRODUCT.test(file) || NOT_COMPILED.test(file)) return resolved;
      return path.join(root, 'dist', file.replace(/\.ts$/, '.js')).replaceAll(path.sep, '/');
    },
  };
}
