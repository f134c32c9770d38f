/** The failed start of one node. */

import { FaultlineError } from '../../core/errors.ts';
import { type ExecProblem, withInstallAdvice } from '../../core/install-advice.ts';
import type { NodeId } from '../../core/node.ts';

export class StartError extends FaultlineError {
  /** The message without its subject, such as `did not start within 5 s`. */
  predicate: string;
  readonly node: NodeId;
  toInstall: string | undefined;

  constructor(code: string, node: NodeId, predicate: string, cause?: unknown, noun = 'node') {
    super(code, `${noun} ${node} ${predicate}`, cause);
    this.predicate = predicate;
    this.node = node;
  }

  /** Adds the problem that has caused the exit, if one is known. */
  explain(problem: ExecProblem | undefined): this {
    if (problem === undefined) return this;
    this.predicate += `; ${problem.reason}`;
    this.message += `; ${problem.reason}`;
    return this.advise(problem.toInstall);
  }

  /** Begins the message with what to install, if a missing program is the cause. */
  advise(toInstall: string | undefined): this {
    this.toInstall = toInstall;
    this.message = withInstallAdvice(toInstall, this.message);
    return this;
  }
}
