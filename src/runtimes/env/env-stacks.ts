/** The call stack of the running program on `Env`, for the action log. */
import type { CallStack } from '../../core/program-action.ts';
import { callSites } from '../../core/stack.ts';

const SITES_MAX = 14;
/** Capturing a stack costs more than simulating an event, and a run this long has not been shrunk. */
const STACKS_MAX = 20_000;
const OWN_URL = import.meta.url.replace(/runtimes\/env\/[^/]*$/, '');

/** The frames have the URLs and positions of the compiled modules. */
export function envStackSource(): () => CallStack {
  let count = 0;
  return () =>
    (count++ < STACKS_MAX ? callSites(SITES_MAX) : []).flatMap((site) => {
      const file = site.getFileName() ?? '';
      if (!file.startsWith('file:') || file.startsWith(OWN_URL)) return [];
      const [line, column] = [site.getLineNumber() ?? 0, site.getColumnNumber() ?? 0];
      return [{ file, line, column, name: site.getFunctionName() ?? '' }];
    });
}
