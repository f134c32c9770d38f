/** Runs the `afterStart` steps on one node. */
import type { ServerNode } from '../target/server-target.ts';
import { Link } from './link.ts';
import { failureText, misfitOf } from './misfit.ts';
import type { Section } from './sections.ts';
import type { Session } from './session.ts';

/** A fault can swallow a request, and the attempt must end in time for another one. */
const ATTEMPT_TIMEOUT_MS = 10_000;

/** Throws if a step fails. The caller then repeats all steps, because the node may have restarted again. */
export async function runAfterStart(
  session: Session,
  sections: readonly Section[],
  node: ServerNode,
): Promise<void> {
  const link = new Link(session, node);
  try {
    for (const section of sections) {
      const calls = [{ steps: section.afterStart, values: {} }];
      const attempt = await link.call(section, calls, { timeoutMs: ATTEMPT_TIMEOUT_MS });
      if (attempt.completion.type !== 'ok')
        throw new Error(failureText(misfitOf(session, `${section.protocol}.afterStart`, [attempt])));
    }
  } finally {
    link.close();
  }
}
