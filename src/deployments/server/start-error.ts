/** The failed start of one node. */

import { FaultlineError } from '../../core/errors.ts';
import { withInstallAdvice } from '../../core/install-advice.ts';
import type { NodeId } from '../../core/node.ts';

export class StartError extends FaultlineError {
  /** The message without its subject, such as `did not start within 5 s`. */
  readonly predicate: string;
  toInstall: string | undefined;

  constructor(code: string, node: NodeId, predicate: string, cause?: unknown, noun = 'node') {
    super(code, `${noun} ${node} ${predicate}`, cause);
    this.predicate = predicate;
  }

  /** Begins the message with what to install, if a missing program is the cause. */
  advise(toInstall: string | undefined): this {
    this.toInstall = toInstall;
    this.message = withInstallAdvice(toInstall, this.message);
    return this;
  }
}
