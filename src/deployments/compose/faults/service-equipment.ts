/**
 * What the engine holds for the disk and clock faults of one service: its agent's container, and the volumes
 * that replace or join the service's own.
 *
 * A disk that can be full, be slow or lose power is a loop device of the agent. The engine mounts it for a
 * container that only holds it, and each volume of the service is a directory in it. So the engine fills the
 * volumes from the image as usual, the agent's own files stay out of them, and no path is shared with us.
 */
import type { Container, HostConfig, MountSettings } from 'dockerode';
import type { Capability } from '../../../core/cluster.ts';
import { assert, BadInputError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { attach } from '../../docker/container.ts';
import { type Engine, reasonOf } from '../../docker/engine.ts';
import { inImage } from '../../docker/image.ts';
import type { Labels } from '../../docker/labels.ts';
import { privilegesFor } from '../../docker/privileges.ts';
import { faketimeVariables } from '../../linux/agent/faketime.ts';
import { needsOwnFileSystem } from '../../linux/agent/node-disk.ts';
import { AgentClient, type AgentEvents } from '../../linux/agent-client.ts';
import {
  AGENT_DIRECTORY,
  CLOCK_DIRECTORY,
  CLOCK_LIBRARY,
  DEVICE_LINK,
  type ServiceAgentCalls,
  type ServiceAgentSetup,
} from './service-agent-protocol.ts';

const AGENT = inImage(new URL('./service-agent.ts', import.meta.url));
const DISK_CAPABILITIES: readonly Capability[] = ['disk.full', 'disk.slow', 'disk.power-failure'];
const PROBE_YEAR = '2001';

/** What creates containers and volumes for a run. */
export interface RunEngine {
  readonly engine: Engine;
  readonly image: string;
  /** The prefix of every name. */
  readonly name: string;
  readonly labels: Labels;
}

export class ServiceEquipment {
  /** The names of the volumes that replace the service's own, in their order. */
  readonly volumes: string[] = [];
  /** Set if the run has clock faults. */
  clockVolume: string | undefined;
  readonly #run: RunEngine;
  readonly #node: NodeId;
  #agent: AgentClient<ServiceAgentCalls> | undefined;
  #holder: Container | undefined;

  constructor(run: RunEngine, node: NodeId) {
    this.#run = run;
    this.#node = node;
  }

  get agent(): AgentClient<ServiceAgentCalls> {
    assert(this.#agent !== undefined, 'the agent has not been started');
    return this.#agent;
  }

  /** Throws `BadInputError` if the engine's machine cannot have such a disk. */
  async start(setup: ServiceAgentSetup, events: AgentEvents): Promise<void> {
    const { needs, volumeCount } = setup;
    const hasImage = volumeCount > 0 && needsOwnFileSystem(needs);
    const mounts: MountSettings[] = [];
    if (needs.includes('clock.skew')) {
      // Whatever the engine's own file system does, this one records each access.
      const options = { type: 'tmpfs', device: 'tmpfs', o: 'strictatime,mode=755' };
      this.clockVolume = await this.#createVolume('clock', options);
      mounts.push(mountOf(this.clockVolume, CLOCK_DIRECTORY));
    }
    for (let i = 0; i < volumeCount && !hasImage; i++) {
      this.volumes.push(await this.#createVolume(`data-${i}`));
      mounts.push(mountOf(this.volumes[i]!, `${AGENT_DIRECTORY}/data/${i}`));
    }
    const privileges = privilegesFor(hasImage ? DISK_CAPABILITIES : []);
    const container = await this.#createContainer('agent', ['node', AGENT], {
      ...privileges,
      Mounts: mounts,
    });
    const streams = await attach(this.#run.engine, container);
    await container.start();
    this.#agent = new AgentClient(this.#node, streams, events);
    try {
      await this.agent.call('prepare', setup);
      if (hasImage) await this.#mountDisk((await container.inspect()).State.Pid, volumeCount);
    } catch (error) {
      const message = `service "${this.#node}" cannot have these faults on this engine: ${messageOf(error)}`;
      throw new BadInputError('no-capability', message, error);
    }
  }

  async #mountDisk(agentPid: number, volumeCount: number): Promise<void> {
    // This path ends with the agent, so it cannot lead to a loop device that is someone else's by then.
    const device = `/proc/${agentPid}/root${DEVICE_LINK}`;
    const disk = await this.#createVolume('disk', { type: 'ext4', device, o: 'noatime' });
    this.#holder = await this.#createContainer('disk', ['sleep', 'infinity'], {
      Mounts: [mountOf(disk, '/disk')],
    });
    await this.#holder.start();
    const { Mountpoint: root } = await this.#run.engine.getVolume(disk).inspect();
    for (let i = 0; i < volumeCount; i++) {
      const options = { type: 'none', device: `${root}/data/${i}`, o: 'bind' };
      this.volumes.push(await this.#createVolume(`data-${i}`, options));
    }
  }

  /** Discards the unsynced writes of the service, which must be down. Resolves to the bytes lost. */
  async cutPower(): Promise<number> {
    const lostBytes = await this.agent.call('cutPower', undefined);
    await this.#holder!.restart({ t: 0 });
    return lostBytes;
  }

  /** Whether libfaketime works in the image. A library that its libc cannot load would stop the service. */
  async canFakeTime(image: string): Promise<boolean> {
    const { engine, labels } = this.#run;
    const variables = [`LD_PRELOAD=${CLOCK_LIBRARY}`, `FAKETIME=${PROBE_YEAR}-06-01 00:00:00`];
    const probe = await engine.createContainer({
      Image: image,
      Entrypoint: [`${CLOCK_DIRECTORY}/env`, ...variables, `${CLOCK_DIRECTORY}/date`],
      Cmd: ['+%Y'],
      Labels: { ...labels },
      Tty: true,
      Healthcheck: { Test: ['NONE'] },
      HostConfig: {
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        LogConfig: { Type: 'json-file', Config: {} },
        Mounts: [mountOf(this.clockVolume!, CLOCK_DIRECTORY)],
      },
    });
    try {
      await probe.start();
      await probe.wait();
      let output = '';
      for await (const text of await probe.logs({ stdout: true, follow: true })) output += text;
      return output.trim() === PROBE_YEAR;
    } catch (error) {
      // The image has no dynamic loader of glibc.
      if (/no such file|not found/i.test(reasonOf(error))) return false;
      throw error;
    } finally {
      await probe.remove({ force: true, v: true });
    }
  }

  /** Ends the agent. The rest is removed with the run's other containers and volumes. */
  async close(): Promise<void> {
    await this.#agent?.close();
  }

  async #createVolume(purpose: string, options: Readonly<Record<string, string>> = {}): Promise<string> {
    const name = this.#nameFor(purpose);
    await this.#run.engine.createVolume({ Name: name, Labels: { ...this.#run.labels }, DriverOpts: options });
    return name;
  }

  #createContainer(purpose: string, argv: string[], config: HostConfig): Promise<Container> {
    return this.#run.engine.createContainer({
      name: this.#nameFor(purpose),
      Image: this.#run.image,
      Entrypoint: argv,
      Labels: { ...this.#run.labels },
      ...(purpose === 'agent' && { OpenStdin: true, StdinOnce: true, AttachStdin: true }),
      HostConfig: {
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        LogConfig: { Type: 'none', Config: {} },
        ...config,
      },
    });
  }

  #nameFor(purpose: string): string {
    return `${this.#run.name}-${this.#node}-faultline-${purpose}`;
  }
}

/** The argv prefix that gives a service's command, but not its health check or test commands, the clock. */
export function clockWrapper(environment: readonly string[]): string[] {
  const own = environment.find((each) => each.startsWith('LD_PRELOAD='))?.slice('LD_PRELOAD='.length);
  const libraries = own ? `${own}:${CLOCK_LIBRARY}` : CLOCK_LIBRARY;
  return [`${CLOCK_DIRECTORY}/env`, ...faketimeVariables(libraries, `${CLOCK_DIRECTORY}/clock`)];
}

function mountOf(volume: string, target: string): MountSettings {
  const options = { NoCopy: true } as NonNullable<MountSettings['VolumeOptions']>;
  return { Type: 'volume', Source: volume, Target: target, VolumeOptions: options };
}
