/**
 * Stands in for the scheduler and a kubelet, which would need a container runtime. It runs each pod's own
 * command as a local process under the pod's service account, probes it, and reports to the API server.
 */
import type { ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ApiException,
  CoreV1Api,
  KubeConfig,
  PatchStrategy,
  setHeaderOptions,
  type V1Pod,
} from '@kubernetes/client-node';
import type { ControlPlane } from './control-plane.ts';

const SANDBOX = new URL('./fixtures/pod-sandbox.mjs', import.meta.url).href;
const SYNC_MS = 400;
const namespace = 'default';

/** An image with this tag cannot be pulled. */
export const MISSING_VERSION = '3-missing';

export class Kubelet {
  /** Chosen at random, because the members' ports are fixed. */
  readonly subnet = `127.${randomInt(64, 128)}.${randomInt(256)}`;
  /** The pods whose process exited without being stopped. */
  readonly crashed: string[] = [];
  readonly #plane: ControlPlane;
  readonly #api: CoreV1Api;
  /** By the uid of their pod. */
  readonly #processes = new Map<string, ChildProcess>();
  readonly #reported = new Map<string, string>();
  readonly #configs = new Map<string, string>();
  #isStopped = false;

  constructor(plane: ControlPlane) {
    const config = new KubeConfig();
    config.loadFromFile(plane.adminConfig);
    this.#plane = plane;
    this.#api = config.makeApiClient(CoreV1Api);
  }

  /** Runs until `stop`. */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      for (const pod of (await this.#api.listNamespacedPod({ namespace })).items)
        await this.#sync(pod).catch((error: unknown) => {
          // The object has changed or is not there yet; the next round sees that.
          if (!(error instanceof ApiException && [404, 409].includes(error.code))) throw error;
        });
      await sleep(SYNC_MS);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Runs a container's command, whose paths are those of the image. */
  async spawn(
    name: string,
    argv: readonly string[],
    account: string,
    sandbox: object = {},
  ): Promise<ChildProcess> {
    if (!this.#configs.has(account)) this.#configs.set(account, await this.#plane.configOf(account));
    const args = argv.slice(1).map((arg) => arg.replace(/^\/opt\/faultline/, process.cwd()));
    return this.#plane.spawn(name, process.execPath, ['--import', SANDBOX, ...args], {
      KUBECONFIG: this.#configs.get(account),
      POD_SANDBOX: JSON.stringify({ subnet: this.subnet, ...sandbox }),
    });
  }

  async #sync(pod: V1Pod): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata as {
      name: string;
      uid: string;
      deletionTimestamp?: Date;
    };
    const child = this.#processes.get(uid);
    const isRunning = child?.exitCode === null && child.signalCode === null;
    if (deletionTimestamp !== undefined) {
      if (isRunning && !child.killed) child.kill('SIGTERM');
      const body = { gracePeriodSeconds: 0, preconditions: { uid } };
      if (!isRunning) await this.#api.deleteNamespacedPod({ name, namespace, body });
    } else if (pod.spec!.nodeName === undefined) {
      const body = { metadata: { name }, target: { kind: 'Node', name: 'node' } };
      await this.#api.createNamespacedPodBinding({ name, namespace, body });
    } else if (pod.spec!.containers[0]!.image!.endsWith(`:${MISSING_VERSION}`))
      await this.#report(pod, 'Pending', false, { waiting: { reason: 'ImagePullBackOff' } });
    else {
      const volumes = await this.#mount(pod);
      if (child === undefined) await this.#start(pod, volumes);
      await this.#report(pod, 'Running', await this.#isReady(pod), { running: {} });
    }
  }

  /** Resolves to a directory per volume, by name, and refreshes the secret's files. */
  async #mount({ metadata, spec }: V1Pod): Promise<Record<string, string>> {
    const directories: Record<string, string> = {};
    for (const { name, persistentVolumeClaim: claim, secret } of spec!.volumes!) {
      const owner =
        claim && (await this.#api.readNamespacedPersistentVolumeClaim({ name: claim.claimName, namespace }));
      const directory = this.#plane.file(`volumes/${(owner?.metadata ?? metadata)!.uid}/${name}`);
      mkdirSync(directory, { recursive: true });
      directories[name] = directory;
      const { data = {} } = secret
        ? await this.#api.readNamespacedSecret({ name: secret.secretName!, namespace })
        : {};
      for (const [file, content] of Object.entries(data)) {
        writeFileSync(path.join(directory, '.new'), content, 'base64');
        renameSync(path.join(directory, '.new'), path.join(directory, file));
      }
    }
    return directories;
  }

  async #start(pod: V1Pod, volumes: Record<string, string>): Promise<void> {
    const { name, uid } = pod.metadata!;
    const { command, args } = pod.spec!.containers[0]!;
    const sandbox = { address: this.#addressOf(pod), volumes };
    const child = await this.spawn(name!, [...command!, ...args!], pod.spec!.serviceAccountName!, sandbox);
    child.on('exit', () => child.killed || this.crashed.push(name!));
    this.#processes.set(uid!, child);
  }

  #addressOf({ spec }: V1Pod): string {
    return `${this.subnet}.${Number(spec!.hostname!.split('-').at(-1)) + 1}`;
  }

  #isReady(pod: V1Pod): Promise<boolean> {
    const { port, path: route } = pod.spec!.containers[0]!.readinessProbe!.httpGet!;
    return fetch(`http://${this.#addressOf(pod)}:${port}${route}`).then(
      ({ ok }) => ok,
      () => false,
    );
  }

  async #report(pod: V1Pod, phase: string, ready: boolean, state: object): Promise<void> {
    const { name, image } = pod.spec!.containers[0]!;
    const status = {
      phase,
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [{ name, image, imageID: '', ready, restartCount: 0, state }],
    };
    const { uid, name: podName } = pod.metadata!;
    if (this.#reported.get(uid!) === JSON.stringify(status)) return;
    await this.#api.patchNamespacedPodStatus(
      { name: podName!, namespace, body: { status } },
      setHeaderOptions('Content-Type', PatchStrategy.StrategicMergePatch),
    );
    this.#reported.set(uid!, JSON.stringify(status));
  }
}
