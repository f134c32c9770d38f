/** Fills the working directory of a confined cluster: its programs, scripts, keys and configuration. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaSync } from 'execa';
import { API_SERVICE_IP, configurationFiles, NODE_IP, type PodSecurityLevel } from './configuration.ts';
import { CNI_PLUGINS, findProgram, NODE_PROGRAMS } from './requirements.ts';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
export const SCRIPTS = path.join(ROOT, 'test/kubernetes/cluster');
/** The host's id of the cluster's root. It is far above the ranges that /etc/subuid gives to users. */
export const FIRST_ID = 1_000_000_000;

const SERVER_NAMES = [
  ...['127.0.0.1', NODE_IP, API_SERVICE_IP].map((address) => `IP:${address}`),
  ...['', '.default', '.default.svc', '.default.svc.cluster.local'].map((rest) => `DNS:kubernetes${rest}`),
];

export function fillDirectory(directory: string, podSecurity: PodSecurityLevel): void {
  const file = (name: string) => path.join(directory, name);
  for (const name of ['bin', 'cni', 'logs']) fs.mkdirSync(file(name), { recursive: true });
  for (const name of ['node.sh', 'forward.mjs', 'provisioner.mjs'])
    fs.copyFileSync(path.join(SCRIPTS, name), file(name));
  writeKeys(directory);
  const certificate = fs.readFileSync(file('server.crt'), 'utf8');
  const setup = { directory, plugins: CNI_PLUGINS, podSecurity, certificate, token: randomUUID() };
  for (const [name, content] of Object.entries(configurationFiles(setup)))
    fs.writeFileSync(file(name), typeof content === 'string' ? content : JSON.stringify(content));
  for (const name of ['.', ...fs.readdirSync(directory, { recursive: true, encoding: 'utf8' })])
    fs.chownSync(file(name), FIRST_ID, FIRST_ID);
  // The programs come last and keep their owner, which a link shares with the original.
  for (const name of NODE_PROGRAMS) linkOrCopy(findProgram(name)!, file(`bin/${name}`));
  linkOrCopy(process.execPath, file('bin/node'));
}

function writeKeys(directory: string): void {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  fs.writeFileSync(path.join(directory, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout server.key';
  const certificate = `-subj /CN=confined -days 30 -addext subjectAltName=${SERVER_NAMES} -out server.crt`;
  execaSync('openssl', `req -x509 ${key} ${certificate}`.split(' '), { cwd: directory });
}

function linkOrCopy(from: string, to: string): void {
  try {
    fs.linkSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    fs.copyFileSync(from, to);
  }
}
