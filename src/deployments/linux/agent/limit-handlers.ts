/** The agent's handlers for CPU and memory limits. */
import type { NodeRunner } from '../node-runner.ts';
import { isEnding } from '../proc.ts';
import type { Handlers } from '../protocol.ts';
import { type LimitCalls, untilOomExitIsReported } from '../resource-faults.ts';
import type { NodeCgroup } from './node-cgroup.ts';

export function limitHandlers(
  node: () => { readonly runner: NodeRunner; readonly cgroup: NodeCgroup },
): Handlers<LimitCalls> {
  return {
    throttle(cpus) {
      node().cgroup.throttle(cpus);
      return null;
    },
    unthrottle: () => node().cgroup.unthrottle(),
    limitMemory(limit) {
      const { runner, cgroup } = node();
      return runner.pid === null ? null : cgroup.limitMemory(limit);
    },
    async unlimitMemory() {
      const { runner, cgroup } = node();
      const events = cgroup.unlimitMemory();
      const { pid } = runner;
      if (events.oomKills > 0 && pid !== null)
        await untilOomExitIsReported({
          isExitReported: () => runner.pid !== pid,
          isEnding: () => isEnding(pid),
        });
      return events;
    },
  };
}
