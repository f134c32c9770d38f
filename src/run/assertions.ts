/** The assertions of clients that run in the control process. */
import { CLIENT_LOG, type LogLine } from '../core/log-line.ts';
import type { Time } from '../core/time.ts';
import { withAssertionSink } from '../env/assertions/ambient.ts';
import { loggingTo } from '../env/assertions/reporter.ts';

/** Runs `fn` so that assertions in a server target's clients, which run in this process, reach `log`. */
export function withClientAssertions<T>(time: Time, log: (line: LogLine) => void, fn: () => T): T {
  return withAssertionSink(
    loggingTo((event) => log({ node: CLIENT_LOG, timeNs: time.nowNs(), text: JSON.stringify(event) })),
    fn,
  );
}
