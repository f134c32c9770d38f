/**
 * `node pause-lease-process.js RUN LIMITS`: resumes the run's paused containers, and restores their limits,
 * when its input falls silent.
 */
import { connectEngine } from '../../docker/engine.ts';
import { RUN_LABEL } from '../../docker/labels.ts';
import { Lease } from '../../linux/agent/lease.ts';
import type { OwnLimits } from './pause-lease.ts';

async function resumeAll(): Promise<void> {
  const engine = await connectEngine();
  const filters = { label: [`${RUN_LABEL}=${process.argv[2]}`], status: ['paused'] };
  const paused = await engine.listContainers({ filters });
  await Promise.allSettled(paused.map(({ Id }) => engine.getContainer(Id).unpause()));
  const limits = Object.entries(JSON.parse(process.argv[3]!) as OwnLimits);
  await Promise.allSettled(limits.map(([name, own]) => engine.getContainer(name).update(own)));
}

const lease = new Lease({ onExpired: () => void resumeAll(), onAbandoned: () => {} });
process.stdin.on('data', () => lease.renew()).on('close', () => process.exit(0));
