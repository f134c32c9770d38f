/**
 * A real Kubernetes cluster of one node, which cannot change the host. It runs as an unprivileged user in its
 * own user, network, mount, process and cgroup namespaces. The host can reach only its API server.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa, type Options, type ResultPromise } from 'execa';
import { CONTEXT, kubeconfigOf, NODE_NAME, type PodSecurityLevel } from './configuration.ts';
import { FIRST_ID, fillDirectory, SCRIPTS } from './directory.ts';
import { ImageStore } from './image-store.ts';
import { loadNodeImage, loadPauseImage, loadServersImage } from './images.ts';
import { unifiedHierarchy } from './requirements.ts';

const START_MS = 150_000;
/** How many lines of each log the error of a failed start shows. */
const LOG_LINES = 4;

export interface ClusterOptions {
  /** The level that is enforced in a namespace without labels. The default is `privileged`. */
  readonly podSecurity?: PodSecurityLevel;
}

/** A service account's request, from the audit log. */
export interface AuditedRequest {
  readonly verb: string;
  readonly requestURI: string;
  readonly objectRef?: { readonly resource?: string; readonly namespace?: string; readonly name?: string };
  readonly responseStatus?: { readonly code: number; readonly message?: string };
}

export class ConfinedCluster {
  readonly directory: string;
  /** An administrator's file. Its only context is not the current one. */
  readonly kubeconfig: string;
  readonly context = CONTEXT;
  readonly images: ImageStore;
  #keeper: ChildProcess | undefined;

  /** Uses the running cluster of this directory. */
  constructor(directory: string) {
    this.directory = directory;
    this.kubeconfig = this.#file('kubeconfig');
    this.images = new ImageStore(this.#file('containerd.sock'));
  }

  /** The cluster runs until `stop` is called or this process ends. */
  static async start({ podSecurity = 'privileged' }: ClusterOptions = {}): Promise<ConfinedCluster> {
    const cluster = new ConfinedCluster(fs.mkdtempSync(path.join(tmpdir(), 'faultline-kubernetes-')));
    try {
      fillDirectory(cluster.directory, podSecurity);
      await cluster.#startKeeper();
      await cluster.#untilReady();
      return cluster;
    } catch (cause) {
      const logs = cluster.#lastLogLines();
      await cluster.stop();
      fs.rmSync(cluster.directory, { recursive: true, force: true });
      throw new Error(`the confined cluster did not start\n${logs}`, { cause });
    }
  }

  /** Removes the cluster with all its files, if this object started it. */
  async stop(): Promise<void> {
    const keeper = this.#keeper;
    if (keeper === undefined || keeper.exitCode !== null || keeper.signalCode !== null) return;
    keeper.ref();
    keeper.stdin!.end();
    await once(keeper, 'exit');
  }

  /** Runs kubectl as the administrator. A string is split at spaces, and an object is sent as JSON. */
  async kubectl(args: string | readonly string[], input: string | object = ''): Promise<string> {
    const text = typeof input === 'string' ? input : JSON.stringify(input);
    return String(
      (await this.#kubectl(typeof args === 'string' ? args.split(' ') : args, { input: text })).stdout,
    );
  }

  /** Starts kubectl with open streams, for a watch or a long command. Its failure is in the result. */
  spawnKubectl(args: readonly string[]): ResultPromise {
    return this.#kubectl(args, { reject: false });
  }

  /** Resolves to a kubeconfig file with only the permissions of this existing service account. */
  async kubeconfigOf(namespace: string, account: string): Promise<string> {
    const config = JSON.parse(fs.readFileSync(this.kubeconfig, 'utf8'));
    config.users[0].user.token = await this.kubectl(`-n ${namespace} create token ${account} --duration=6h`);
    const file = this.#file(`${namespace}.${account}.kubeconfig`);
    fs.writeFileSync(file, JSON.stringify(config));
    return file;
  }

  /** Every request that this service account has made. */
  requestsOf(namespace: string, account: string): AuditedRequest[] {
    const lines = fs.readFileSync(this.#file('logs/audit.jsonl'), 'utf8').split('\n').slice(0, -1);
    const user = `"username":"system:serviceaccount:${namespace}:${account}"`;
    return lines.filter((line) => line.includes(user)).map((line) => JSON.parse(line));
  }

  /** The file of the node's network namespace, for `nsenter`. */
  networkNamespace(): string {
    const group = path.join(unifiedHierarchy()!, path.basename(this.directory));
    const [pid] = fs.readFileSync(path.join(group, 'cgroup.procs'), 'utf8').split('\n');
    return `/proc/${pid}/ns/net`;
  }

  /**
   * Loads an image of the Docker engine, and resolves to its name here: `redis:7` is `local.invalid/redis:7`.
   */
  async loadImage(source: string): Promise<string> {
    const name = source.startsWith('local.invalid/') ? source : `local.invalid/${source}`;
    // Kubernetes would try to pull an image without a tag.
    const tagged = /:[^/]+$/.test(name) ? name : `${name}:1`;
    await this.images.copy(source, tagged);
    return tagged;
  }

  /** Resolves to the name of the node image with this checkout's `dist`. */
  loadNodeImage(): Promise<string> {
    return loadNodeImage(this.images);
  }

  /** Resolves to the name of an image with Redis, etcd, their clients, sh and node. */
  loadServersImage(): Promise<string> {
    return loadServersImage(this.images);
  }

  #kubectl(args: readonly string[], options: Options): ResultPromise {
    const all = [`--kubeconfig=${this.kubeconfig}`, `--context=${CONTEXT}`, ...args];
    return execa(this.#file('bin/kubectl'), all, { ...options, env: { KUBECACHEDIR: this.#file('cache') } });
  }

  #file(name: string): string {
    return path.join(this.directory, name);
  }

  /** The keeper has its own session, so that it outlives a signal to the test's process group. */
  async #startKeeper(): Promise<void> {
    const log = fs.openSync(this.#file('logs/node.log'), 'a');
    const args = [path.join(SCRIPTS, 'keeper.mjs'), this.directory, String(FIRST_ID)];
    const env = { PATH: process.env.PATH };
    const keeper = spawn(process.execPath, args, { detached: true, env, stdio: ['pipe', 'pipe', log] });
    fs.closeSync(log);
    this.#keeper = keeper;
    const [output] = await Promise.race([once(keeper.stdout!, 'data'), once(keeper.stdout!, 'end')]);
    const port = Number(String(output));
    if (!(port > 0)) throw new Error('the keeper failed');
    for (const handle of [keeper, keeper.stdin as Socket, keeper.stdout as Socket]) handle.unref();
    const [token] = fs.readFileSync(this.#file('tokens.csv'), 'utf8').split(',');
    const certificate = fs.readFileSync(this.#file('server.crt'), 'utf8');
    const config = kubeconfigOf({ server: `https://127.0.0.1:${port}`, certificate, token: token! });
    fs.writeFileSync(this.kubeconfig, JSON.stringify(config));
  }

  async #untilReady(): Promise<void> {
    const deadline = Date.now() + START_MS;
    const steps = [
      () => loadPauseImage(this.images),
      () => this.kubectl('get storageclass/standard serviceaccount/default configmap/kube-root-ca.crt'),
      () => this.kubectl(`wait --for=condition=Ready node/${NODE_NAME}`),
    ];
    while (steps.length > 0) {
      try {
        await steps[0]!();
        steps.shift();
      } catch (error) {
        if (Date.now() > deadline) throw error;
        await sleep(1000);
      }
    }
  }

  #lastLogLines(): string {
    const logs = this.#file('logs');
    const names = fs.existsSync(logs) ? fs.readdirSync(logs).filter((name) => name.endsWith('.log')) : [];
    const linesOf = (name: string) => fs.readFileSync(path.join(logs, name), 'utf8').trimEnd().split('\n');
    return names.map((name) => [`${name}:`, ...linesOf(name).slice(-LOG_LINES)].join('\n  ')).join('\n');
  }
}
