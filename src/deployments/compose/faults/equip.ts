/** Decides which services allow disk and clock faults, and creates those again with what the faults need. */
import type { Capability } from '../../../core/cluster.ts';
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { clusterOf } from '../../../target/cluster-declaration.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { removableMembers } from '../../members/removable-members.ts';
import { type ComposeModel, type ComposeMount, mapValues, type Replica, without } from '../model.ts';
import type { RunningProject } from '../running-project.ts';
import { type CreatedService, isAt, ownVolumes } from './own-volumes.ts';
import { CLOCK_DIRECTORY } from './service-agent-protocol.ts';
import { clockWrapper, ServiceEquipment } from './service-equipment.ts';

/** Not every service allows them, so they apply only if they are named. */
export const EQUIPPED_CAPABILITIES: readonly Capability[] = [
  'clock.skew',
  'disk.corrupt',
  'disk.full',
  'disk.slow',
  'disk.power-failure',
];

const NO_DISK = 'disk faults need a volume that no other service mounts, and there is none in';
const NO_WIPE = 'to rejoin with an empty disk, a member needs a volume of its own, and there is none in';
const NO_GLIBC = 'clock faults need glibc 2.34 or later, which is not in the image of';
export const NOT_PRELOADED = 'clock faults need a program that is linked with glibc, and none runs in';

interface Changes {
  readonly created: readonly CreatedService[];
  /** By the name of a volume, that of the one that replaces it. */
  readonly replacements: ReadonlyMap<string, string>;
  /** By the name of a volume, its key in the model. An anonymous one has none. */
  readonly keys: ReadonlyMap<string, string>;
}

export class Equipment {
  /** All that has been started, also if the rest has failed. */
  readonly all: ServiceEquipment[] = [];
  readonly disks: Map<NodeId, ServiceEquipment> = new Map();
  readonly clocks: Map<NodeId, ServiceEquipment> = new Map();
  readonly #spec: BackendSpec;
  readonly #project: RunningProject;
  /** The nodes that nemeses select. */
  #eligible: readonly NodeId[] = [];

  constructor(spec: BackendSpec, project: RunningProject) {
    this.#spec = spec;
    this.#project = project;
  }

  /** The containers have been created, and none has started. */
  async install(replicas: readonly Replica[], spared: ReadonlySet<NodeId>): Promise<void> {
    const { needs, selectedNodes, events, onPhase, versions } = this.#spec;
    const hasDisks = needs.some((need) => need.startsWith('disk.'));
    const hasClocks = needs.includes('clock.skew');
    const wiped = clusterOf(this.#spec.target)?.rejoinWith === 'old-disk' ? [] : removableMembers(this.#spec);
    if (!hasDisks && !hasClocks && wiped.length === 0) return;
    if (hasClocks && versions.isUpgrading)
      throw new BadInputError(
        'no-capability',
        'on Compose, "clock" cannot be combined with "upgrade": it wraps the command of the first version',
      );
    onPhase?.('preparing the disks and clocks');
    const project = this.#project;
    const created = await Promise.all(replicas.map((replica) => project.created(replica)));
    const nodes = created.filter(({ replica }) => selectedNodes?.includes(replica.id) ?? !replica.isJob);
    const keys = project.plainVolumes;
    const all = hasDisks || wiped.length > 0 ? ownVolumes(created, [...keys.keys()]) : [];
    const own = new Map([...all].filter(([id]) => hasDisks || wiped.includes(id)));
    const diskless = wiped.filter((id) => !own.get(id)?.length);
    if (diskless.length > 0)
      throw new BadInputError(
        'no-capability',
        `${NO_WIPE} ${diskless.join(', ')}; add one, or declare rejoinWith: old-disk`,
      );
    this.#eligible = nodes.map(({ replica }) => replica.id).filter((id) => !spared.has(id));
    if (hasDisks) this.check(NO_DISK, (id) => own.get(id)!.length > 0);

    const started = await Promise.allSettled(
      nodes.map(async ({ replica: { id }, info }) => {
        const volumeCount = own.get(id)?.length ?? 0;
        if (volumeCount === 0 && !hasClocks) return;
        const equipment = new ServiceEquipment(project.runEngine, id);
        this.all.push(equipment);
        const agentEvents = { onLog: (text: string) => events.onLog(id, text), onLost: events.onFailure };
        await equipment.start({ node: id, needs, volumeCount }, agentEvents);
        if (volumeCount > 0) this.disks.set(id, equipment);
        if (hasClocks && (await equipment.canFakeTime(info.Image))) this.clocks.set(id, equipment);
      }),
    );
    for (const each of started) if (each.status === 'rejected') throw each.reason;
    if (hasClocks) this.check(NO_GLIBC, (id) => this.clocks.has(id));

    const replacements = new Map(
      [...this.disks].flatMap(([id, { volumes }]) => own.get(id)!.map((name, i) => [name, volumes[i]!])),
    );
    await project.amend((model) => this.#equipped(model, { created, replacements, keys }));
    // The engine has copied files from the images into the volumes, which is no part of a service's start.
    await this.syncDisks();
  }

  async watchFiles(): Promise<void> {
    await Promise.all([...this.disks.values()].map(({ agent }) => agent.call('watchFiles', undefined)));
  }

  async syncDisks(): Promise<void> {
    await Promise.all([...this.disks.values()].map(({ agent }) => agent.call('sync', undefined)));
  }

  /** Names the selectable nodes that do not allow a fault. Throws `BadInputError` if none does. */
  check(problem: string, allows: (node: NodeId) => boolean): void {
    const others = this.#eligible.filter((id) => !allows(id));
    if (others.length === 0) return;
    const message = `${problem} ${others.join(', ')}`;
    if (others.length === this.#eligible.length) throw new BadInputError('no-capability', message);
    this.#spec.onNote?.(message);
  }

  #equipped(model: ComposeModel, { created, replacements, keys }: Changes): ComposeModel {
    const volumes = { ...model.volumes };
    const declare = (name: string, key = name): string => {
      volumes[key] = { name, external: true };
      return key;
    };
    for (const [old, name] of replacements) if (keys.has(old)) declare(name, keys.get(old));
    const services = mapValues(model.services ?? {}, (service, id) => {
      const info = created.find(({ replica }) => replica.id === id)?.info;
      if (info === undefined) return service;
      let mounts: readonly ComposeMount[] = service.volumes ?? [];
      for (const { Name: old = '', Destination: target } of info.Mounts) {
        if (!replacements.has(old) || keys.has(old)) continue;
        const mount = { type: 'volume', source: declare(replacements.get(old)!), target: escaped(target) };
        mounts = [...mounts.filter((each) => !isAt(each.target, target)), mount];
      }
      const clock = this.clocks.get(id)?.clockVolume;
      if (clock === undefined) return { ...service, volumes: mounts };
      return {
        ...without(service, 'command'),
        entrypoint: [...clockWrapper(info.Config.Env ?? []), info.Path, ...info.Args].map(escaped),
        // A read-only mount would not record accesses.
        volumes: [...mounts, { type: 'volume', source: declare(clock), target: CLOCK_DIRECTORY }],
      };
    });
    return { ...model, services, volumes };
  }
}

/** Compose interpolates its input. */
function escaped(text: string): string {
  return text.split('$').join('$$');
}
