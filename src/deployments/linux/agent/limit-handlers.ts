/** The agent's handlers for CPU and memory limits. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeRunner } from '../node-runner.ts';
import type { Handlers } from '../protocol.ts';
import { type LimitCalls, OOM_EXIT_MS_MAX } from '../resource-faults.ts';
import type { NodeCgroup } from './node-cgroup.ts';

const POLL_MS = 10;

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
      const endMs = performance.now() + OOM_EXIT_MS_MAX;
      while (events.oomKills > 0 && runner.pid !== null && performance.now() < endMs) await sleep(POLL_MS);
      return events;
    },
  };
}
