/** Connects the supervisor of servers to real processes and real time. */
import type { Recovery } from '../../../core/cluster.ts';
import type { RealTime } from '../../../env/real/real-time.ts';
import { isProject } from '../../../target/kinds.ts';
import { serverTarget } from '../../../target/server-target.ts';
import type { ClusterSpec } from '../../deployment.ts';
import { serviceWording } from '../../project/startup.ts';
import { lifeCycleOf } from '../../server/definition.ts';
import { Supervisor } from '../../server/supervisor.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import type { NodeBackend } from '../backend.ts';
import { startLimitS } from '../start-timeout.ts';
import type { ServerAccess } from './access.ts';
import { isOpen } from './process.ts';
import { NO_PORT } from './spec.ts';

export function realSupervisor(
  spec: ClusterSpec,
  backend: NodeBackend,
  access: ServerAccess,
  time: RealTime,
): Supervisor {
  const target = serverTarget(spec.target);
  return new Supervisor({
    nodes: backend.servers!,
    clock: REAL_CLOCK,
    hasSingleDeadline: isProject(target),
    lifeCycleOf(node) {
      const lifeCycle = {
        ...lifeCycleOf(target, node, (declaredS) => startLimitS(spec, declaredS)),
        afterStart: access.afterStartOf(node),
      };
      if (!isProject(target)) return lifeCycle;
      // The project's files have the order and the restart policies, and one setting limits the whole start.
      const declaredS = Math.max(target.readyTimeoutS ?? 0, Number(spec.settings.startTimeoutS));
      const readyTimeoutS = startLimitS(spec, declaredS);
      const { after = [], needs } = backend.nodes.get(node.id)!;
      return { ...lifeCycle, ...serviceWording(spec), readyTimeoutS, after, needs, restart: 'no' };
    },
    driverOf(server) {
      const node = backend.nodes.get(server.id)!;
      const { port = NO_PORT } = lifeCycleOf(target, server);
      return {
        state: () => node.view.state,
        start: () => node.start(),
        // At the address that its clients use. A Compose service has none, and is probed by its backend.
        isListening: () => node.address === undefined || isOpen({ host: server.host, port }),
        probe: node.probe?.bind(node),
        msSinceRestart: node.msSinceRestart?.bind(node),
        suspendRestarts: node.suspendRestarts?.bind(node),
        excusedMs: backend.excusedMs?.bind(backend),
        isWithheld: () => node.isWithheld === true,
        slowStartAdvice: 'if it is only slow to restart, raise --start-timeout',
        lastLines: () => access.lastLines([server]),
      };
    },
    onDown: (node) => access.roles.onDown(node),
    defer: (fn) => queueMicrotask(fn),
    onFailure: (error) => time.fail(error),
  });
}

export function realRecovery(supervisor: Supervisor, time: RealTime): Recovery {
  return {
    onFault: () => supervisor.onFault(),
    beforeLastHeal: () => supervisor.beforeLastHeal(),
    afterHeal: (isLast) => (done) => {
      supervisor.onHeal(isLast);
      time.hold(supervisor.untilRecovered().then(() => done(supervisor.completeHeal())));
    },
  };
}
