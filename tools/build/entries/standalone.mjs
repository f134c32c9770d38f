/** `faultline check` with every checker, which the bundler discovers by directory as the catalog does. */
import { mainWith } from '../../../dist/src/cli/standalone.js';

const checkers = import.meta.glob(['../../../dist/checkers/*.js', '../../../dist/checkers/*/index.js'], {
  eager: true,
  import: 'default',
});

export { isStandalone } from '../../../dist/src/cli/standalone.js';
export const main = mainWith(Object.values(checkers));
