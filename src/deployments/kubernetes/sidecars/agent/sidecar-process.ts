/**
 * The agent in the sidecar of a user's pod. It injects network and process faults, and follows the assertion
 * files. It heals all faults when its lease expires, and when its input ends.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { serveAgent } from '../../../linux/agent/agent-process.ts';
import { isEnding } from '../../../linux/proc.ts';
import type { Handlers } from '../../../linux/protocol.ts';
import { Sidecar } from '../../../project/sidecar/handlers.ts';
import {
  type FaultCounts,
  NO_FAULTS,
  type PodCalls,
  READY_FILE,
  SHARED_DIRECTORY,
  STOP_SIGNAL,
} from '../protocol.ts';
import { commandFiles } from './command-files.ts';
import { containerProcesses, incarnationOf, killMarked, PodProcesses } from './containers.ts';
import { adopt } from './lasting-faults.ts';
import { Shells } from './shell.ts';

const sidecar = new Sidecar();
const processes = new PodProcesses();
const shells = new Shells();
let reportCounts = (_counts: FaultCounts): void => {};

const handlers: Handlers<PodCalls> = {
  ...sidecar.handlers,
  setPeers: (peers) => sidecar.network.setPeers(peers).then(() => null),
  adopt: (faults) => adopt(sidecar.network, faults),
  release() {
    writeFileSync(READY_FILE, `${process.pid}\n`);
    return null;
  },
  lastCounts: () =>
    new Promise((resolve) => {
      reportCounts = resolve;
    }),
  kill: () => processes.kill(),
  pause: () => processes.pause(),
  resume: () => processes.resume(),
  commandFiles: (directory) =>
    [...containerProcesses()].flatMap(([name, { pid }]) =>
      commandFiles(name, `/proc/${pid}/root`, directory),
    ),
  shell(container) {
    const main = containerProcesses().get(container);
    if (main === undefined) return null;
    return shells.commandIn(`/proc/${main.pid}/root`).catch((error: unknown) => {
      if (isEnding(main.pid)) return null;
      throw error;
    });
  },
  incarnation: incarnationOf,
  killMarked,
};

async function heal(): Promise<void> {
  await Promise.all([processes.resume(), sidecar.heal()]);
}

/** After the grace period, the kubelet stops the sidecar beside the others. The faults must outlast them. */
async function leave(): Promise<void> {
  await processes.untilEnded();
  await handlers.finishOutput(null);
  const counts = await adopt(sidecar.network, NO_FAULTS);
  reportCounts({ ...counts, dropped: await handlers.restore(undefined) });
  await nextTurn();
  await new Promise((resolve) => process.stdout.write('', resolve));
}

// A pod that the application has created has no volume there.
mkdirSync(SHARED_DIRECTORY, { recursive: true });
// The pod's own scripts see this process, and may look for one named `node`.
process.title = 'faultline-agent';
process.once(`SIG${STOP_SIGNAL}`, () => void leave().finally(() => process.exit(0)));
serveAgent({ handlers, heal, close: heal });
