/**
 * A real Kubernetes control plane on loopback: etcd, the API server with RBAC, and the controller manager.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { vi } from 'vitest';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';

export const PROGRAMS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl'];
/** Those that the operator relies on. Without a Node object, the others would remove its pods. */
const CONTROLLERS = [
  'disruption-controller',
  'garbage-collector-controller',
  'persistentvolumeclaim-protection-controller',
  'serviceaccount-controller',
];

export class ControlPlane {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'faultline-kubernetes-'));
  readonly adminConfig = this.file('admin.kubeconfig');
  readonly #processes: ChildProcess[] = [];
  #server = '';

  file(name: string): string {
    return path.join(this.directory, name);
  }

  async start(): Promise<void> {
    const [clientPort, peerPort, port] = await freePorts(3);
    const [etcd, peer] = [clientPort, peerPort].map((each) => `http://127.0.0.1:${each}`);
    this.#server = `https://127.0.0.1:${port}`;
    this.spawn('etcd', 'etcd', [
      `--data-dir=${this.file('etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ]);
    const token = randomUUID();
    const key = this.file('service-accounts.key');
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(key, privateKey.export({ type: 'sec1', format: 'pem' }));
    writeFileSync(this.file('tokens.csv'), `${token},admin,admin,system:masters\n`);
    this.spawn('apiserver', 'kube-apiserver', [
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      `--cert-dir=${this.file('certificates')}`,
      `--token-auth-file=${this.file('tokens.csv')}`,
      '--authorization-mode=RBAC',
      `--service-account-key-file=${key}`,
      `--service-account-signing-key-file=${key}`,
      `--service-account-issuer=${this.#server}`,
      '--service-cluster-ip-range=10.96.0.0/24',
      `--audit-log-path=${this.file('audit.jsonl')}`,
      `--audit-policy-file=${this.#writeAuditPolicy()}`,
    ]);
    this.#writeConfig(this.adminConfig, token);
    await vi.waitFor(() => this.kubectl('get --raw /readyz'), { timeout: 240_000, interval: 2000 });
    this.spawn('controllers', 'kube-controller-manager', [
      `--kubeconfig=${this.adminConfig}`,
      `--controllers=${CONTROLLERS.join(',')}`,
      '--leader-elect=false',
      '--secure-port=0',
    ]);
  }

  /** Its output goes to `NAME.log`, and `stop` kills it. */
  spawn(name: string, program: string, args: readonly string[], env: object = {}): ChildProcess {
    const log = openSync(this.file(`${name}.log`), 'a');
    const child = spawn(program, args, {
      stdio: ['ignore', log, log],
      env: { PATH: process.env.PATH, ...env },
    });
    this.#processes.push(child);
    return child;
  }

  async kubectl(args: string, input?: object): Promise<string> {
    const all = [`--kubeconfig=${this.adminConfig}`, `--cache-dir=${this.file('cache')}`, ...args.split(' ')];
    return (await execa('kubectl', all, { input: input === undefined ? '' : JSON.stringify(input) })).stdout;
  }

  /** Resolves to a kubeconfig file with only the permissions of this service account. */
  async configOf(account: string): Promise<string> {
    const file = this.file(`${account}.kubeconfig`);
    this.#writeConfig(file, await this.kubectl(`create token ${account} --duration=2h`));
    return file;
  }

  /** The service accounts' requests that were forbidden or invalid, according to the audit log. */
  rejectedRequests(): string[] {
    const lines = readFileSync(this.file('audit.jsonl'), 'utf8').split('\n').slice(0, -1);
    if (lines.length === 0) throw new Error('the audit log is empty');
    return lines
      .map((line) => JSON.parse(line))
      .filter(({ responseStatus }) => [400, 401, 403, 422].includes(responseStatus?.code))
      .map(({ verb, requestURI, responseStatus }) => `${verb} ${requestURI}: ${responseStatus.message}`);
  }

  async stop(): Promise<void> {
    const running = this.#processes.filter(
      ({ exitCode, signalCode }) => exitCode === null && signalCode === null,
    );
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
    rmSync(this.directory, { recursive: true });
  }

  #writeAuditPolicy(): string {
    const rules = [{ level: 'Metadata', userGroups: ['system:serviceaccounts'] }];
    const policy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', omitStages: ['RequestReceived'], rules };
    writeFileSync(this.file('audit-policy.json'), JSON.stringify(policy));
    return this.file('audit-policy.json');
  }

  #writeConfig(file: string, token: string): void {
    const cluster = {
      server: this.#server,
      'certificate-authority': this.file('certificates/apiserver.crt'),
    };
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'default' } }],
      'current-context': 'test',
    };
    writeFileSync(file, JSON.stringify(config));
  }
}
