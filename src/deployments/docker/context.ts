/**
 * Selects the container engine the way the `docker` command does: `DOCKER_HOST`, then `DOCKER_CONTEXT`, then
 * `currentContext` in `config.json`. The context store is read directly, so the command need not be
 * installed.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { DockerOptions } from 'dockerode';
import { FaultlineError, messageOf } from '../../core/errors.ts';

export interface DockerContext {
  readonly name: string;
  readonly options: DockerOptions;
}

interface Endpoint {
  readonly Host?: unknown;
  readonly SkipTLSVerify?: unknown;
}

/** Null for the default context, in which dockerode reads `DOCKER_HOST` and the TLS variables itself. */
export function currentContext(env: NodeJS.ProcessEnv = process.env): DockerContext | null {
  if (env.DOCKER_HOST) return null;
  const configDir = env.DOCKER_CONFIG || join(homedir(), '.docker');
  const name = env.DOCKER_CONTEXT || configuredContext(configDir);
  if (name === '' || name === 'default') return null;

  const id = createHash('sha256').update(name).digest('hex');
  const metaFile = join(configDir, 'contexts', 'meta', id, 'meta.json');
  if (!existsSync(metaFile)) {
    const message = `the Docker context "${name}" does not exist; select one with "docker context use", or set DOCKER_HOST`;
    throw new FaultlineError('no-engine', message);
  }
  try {
    const meta = JSON.parse(readFileSync(metaFile, 'utf8')) as { Endpoints?: { docker?: Endpoint } };
    const tlsDir = join(configDir, 'contexts', 'tls', id, 'docker');
    return { name, options: optionsOf(meta.Endpoints?.docker ?? {}, tlsDir) };
  } catch (error) {
    const message = `cannot use the Docker context "${name}" (${metaFile}): ${messageOf(error)}`;
    throw new FaultlineError('no-engine', message, error);
  }
}

/** The host of the selected engine, unless that is this one. */
export function remoteEngineHost(env: NodeJS.ProcessEnv = process.env): string | undefined {
  const address = env.DOCKER_HOST ?? '';
  if (/^(unix|npipe):/.test(address)) return undefined;
  const host =
    address === ''
      ? currentContext(env)?.options.host
      : new URL(address.includes('://') ? address : `tcp://${address}`).hostname;
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(host ?? '') ? undefined : host;
}

/** A damaged file is an error: falling back to the default would start containers on another engine. */
function configuredContext(configDir: string): string {
  const file = join(configDir, 'config.json');
  if (!existsSync(file)) return '';
  try {
    const text = readFileSync(file, 'utf8').trim() || '{}';
    const { currentContext: name } = JSON.parse(text) as { currentContext?: unknown };
    return typeof name === 'string' ? name : '';
  } catch (error) {
    throw new FaultlineError('no-engine', `cannot read ${file}: ${messageOf(error)}`, error);
  }
}

function optionsOf({ Host: address, SkipTLSVerify }: Endpoint, tlsDir: string): DockerOptions {
  if (typeof address !== 'string') throw new Error('it has no Docker endpoint');
  const socketPath = /^(?:unix|npipe):\/\/(.+)$/.exec(address)?.[1];
  if (socketPath !== undefined) return { socketPath };

  const { protocol, hostname: host, port, username } = new URL(address);
  if (protocol === 'ssh:')
    return { protocol: 'ssh', host, port, username, sshOptions: { agent: process.env.SSH_AUTH_SOCK ?? '' } };
  if (protocol !== 'tcp:') throw new Error(`unsupported endpoint ${address}`);

  const tls = Object.fromEntries(
    ['ca', 'cert', 'key']
      .filter((part) => existsSync(join(tlsDir, `${part}.pem`)))
      .map((part) => [part, readFileSync(join(tlsDir, `${part}.pem`))]),
  );
  const skipsVerification = SkipTLSVerify === true;
  if (Object.keys(tls).length === 0 && !skipsVerification)
    return { protocol: 'http', host, port: port || 2375 };
  const agent = skipsVerification ? { agent: new Agent({ rejectUnauthorized: false }) } : {};
  return { protocol: 'https', host, port: port || 2376, ...tls, ...agent };
}
