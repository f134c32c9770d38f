/**
 * Removes containers, networks and volumes by label, which also covers a run that died halfway through its
 * setup.
 */
import type { Container } from 'dockerode';
import { FaultlineError } from '../../core/errors.ts';
import { type Engine, reasonOf, statusOf } from './engine.ts';
import { type Labels, RUN_LABEL } from './labels.ts';

const REMOVAL_TIMEOUT_MS = 120_000;
const POLL_MS = 50;
/** HTTP statuses for a resource that is already removed, or being removed. */
const NOT_FOUND = 404;
const CONFLICT = 409;

/** A container, network or volume of a run. */
export interface Made {
  readonly name: string;
  readonly labels: Labels;
}

/** The containers, networks and volumes of one run, or of all runs. */
export async function findMade(engine: Engine, run?: string): Promise<Made[]> {
  const [containers, networks, volumes] = await Promise.all([
    listContainers(engine, run),
    listNetworks(engine, run),
    listVolumes(engine, run),
  ]);
  return [
    ...containers.map(({ Names, Labels }) => ({ name: Names[0]?.slice(1) ?? '', labels: Labels })),
    ...[...networks, ...volumes].map(({ Name, Labels }) => ({ name: Name, labels: Labels ?? {} })),
  ];
}

/** Waits until the run's resources are gone, and resolves to their names. */
export async function removeRun(engine: Engine, run: string): Promise<string[]> {
  try {
    return await removeAll(engine, run);
  } catch (error) {
    if (error instanceof FaultlineError) throw error;
    const message = `cannot remove the run's containers and networks: ${reasonOf(error)}`;
    throw new FaultlineError('cannot-remove', message, error);
  }
}

/** Waits until the container's name and address are free again. */
export async function removeContainer(container: Container): Promise<void> {
  await ignoreIfRemoved(container.remove({ force: true, v: true }));
  // The engine may have begun to remove the container by itself.
  await ignoreIfRemoved(container.wait({ condition: 'removed' }));
}

async function removeAll(engine: Engine, run: string): Promise<string[]> {
  const made = await findMade(engine, run);
  const endMs = performance.now() + REMOVAL_TIMEOUT_MS;
  // A container stays in the list while it is being removed.
  for (;;) {
    const containers = await listContainers(engine, run);
    if (containers.length === 0) break;
    if (performance.now() > endMs) throw stuck(containers.flatMap(({ Names }) => Names));
    await Promise.all(
      containers.map(({ Id }) => ignoreIfRemoved(engine.getContainer(Id).remove({ force: true, v: true }))),
    );
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  const networks = await listNetworks(engine, run);
  await Promise.all(networks.map(({ Id }) => ignoreIfRemoved(engine.getNetwork(Id).remove())));
  const volumes = await listVolumes(engine, run);
  await Promise.all(volumes.map(({ Name }) => ignoreIfRemoved(engine.getVolume(Name).remove())));
  return made.map(({ name }) => name);
}

/** A container inherits the labels of its image, which the user may have committed from a run's container. */
async function listContainers(engine: Engine, run?: string) {
  const filters = { label: [labelOf(run)] };
  const containers = await engine.listContainers({ all: true, filters });
  if (containers.length === 0) return containers;
  const images = await engine.listImages({ all: true, filters });
  const runOfImage = new Map(images.map(({ Id, Labels }) => [Id, Labels?.[RUN_LABEL]]));
  return containers.filter(({ ImageID, Labels }) => runOfImage.get(ImageID) !== Labels[RUN_LABEL]);
}

function listNetworks(engine: Engine, run?: string) {
  return engine.listNetworks({ filters: { label: [labelOf(run)] } });
}

async function listVolumes(engine: Engine, run?: string) {
  return (await engine.listVolumes({ filters: { label: [labelOf(run)] } })).Volumes ?? [];
}

function labelOf(run: string | undefined): string {
  return run === undefined ? RUN_LABEL : `${RUN_LABEL}=${run}`;
}

async function ignoreIfRemoved(removal: Promise<unknown>): Promise<void> {
  try {
    await removal;
  } catch (error) {
    const status = statusOf(error);
    if (status !== NOT_FOUND && status !== CONFLICT) throw error;
  }
}

function stuck(names: readonly string[]): FaultlineError {
  const message = `the engine did not remove ${names.join(', ')} within ${REMOVAL_TIMEOUT_MS / 1000} s`;
  return new FaultlineError('cannot-remove', message);
}
