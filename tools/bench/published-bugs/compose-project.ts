/** Generates a Compose project from the target of a case, with the same commands, files and clients. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { Catalog } from '../../../src/catalog.ts';
import { quoted } from '../../../src/core/escaping/shell-word.ts';
import {
  addressAt,
  type ServerCommand,
  type ServerRole,
  serverTarget,
} from '../../../src/target/server-target.ts';
import { PROJECT } from '../../paths.ts';
import type { Signature } from './case.ts';

const IMAGE = 'faultline-published-bugs';
/** The service of a target without roles. */
const ONLY_SERVICE = 'api';

export async function buildImage(): Promise<void> {
  await execa(path.join(PROJECT, 'docker/base-image.sh'));
  const inputFile = path.join(PROJECT, 'tools/bench/published-bugs/Dockerfile');
  await execa('docker', ['build', '--network', 'host', '--tag', IMAGE, '-'], { inputFile });
}

/** Like the entrypoint of a database's image, the script prepares the volume at the first start. */
function entrypointScript({ files = {}, prepare = [], run }: ServerCommand): string {
  const line = (words: readonly string[]): string => words.map((word) => quoted(word)).join(' ');
  const setUp = [
    ...Object.entries(files).flatMap(([name, text]) => [
      line(['mkdir', '-p', path.dirname(name)]),
      `${line(['printf', '%s', text])} >${quoted(name)}`,
    ]),
    ...prepare.map(line),
  ];
  // Some services store each record as a file, so their directory must not have the marker.
  const once = setUp.length === 0 ? [] : ['if [ ! -e prepared ]; then', ...setUp, 'touch prepared', 'fi'];
  return ['set -e', ...once, `exec ${line(run)}\n`].join('\n');
}

/** The check opens no connection, which a server would log or count as an error. */
function listeningCheck(port: number): object {
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  const test = ['CMD', 'grep', '-qsE', `:${hex} 0+:0000 0A`, '/proc/net/tcp', '/proc/net/tcp6'];
  return { test, interval: '2s', start_period: '2m' };
}

/** Writes `compose.yaml` and the scripts of its services into the directory of an installed case. */
export async function writeComposeProject(directory: string): Promise<void> {
  const file = path.join(directory, 'target.yaml');
  const target = serverTarget((await new Catalog().target(file)).plugin);
  const { ports, command, nodeCount: count } = target;
  const roles: Readonly<Record<string, ServerRole>> = target.roles ?? {
    [ONLY_SERVICE]: { ports, command, count },
  };
  const nodes = Object.keys(roles).map((role) => addressAt(target, { id: `${role}-1`, role }, role));
  const services: Record<string, object> = {};
  for (const node of nodes) {
    const name = node.role!;
    const { ports = [], after = [], count = 1, restart = 'no', command } = roles[name]!;
    const start = command({ ...node, host: '0.0.0.0', nodes, settings: {}, installFolder: '/cases/case' });
    writeFileSync(path.join(directory, `start-${name}.sh`), entrypointScript(start));
    const conditions = after.map((other) => [
      other,
      { condition: roles[other]!.ports?.length ? 'service_healthy' : 'service_started' },
    ]);
    services[name] = {
      image: IMAGE,
      // As process 1, a service without a handler would ignore the stop signal.
      init: true,
      command: ['bash', `/cases/case/start-${name}.sh`],
      environment: start.environment,
      volumes: ['.:/cases/case:ro', '../serve.mjs:/cases/serve.mjs:ro', '/data'],
      restart,
      ...(count > 1 && { deploy: { replicas: count } }),
      ...(after.length > 0 && { depends_on: Object.fromEntries(conditions) }),
      ...(ports.length > 0 && { expose: ports, healthcheck: listeningCheck(ports[0]!) }),
    };
  }
  const { clients } = parse(readFileSync(file, 'utf8'));
  const extension = { clientService: target.clientRole ?? ONLY_SERVICE, clients };
  const project = stringify({ services, 'x-faultline': extension }, { version: '1.1' });
  writeFileSync(path.join(directory, 'compose.yaml'), project);
}

/** On Compose, the only node of a service has no number. */
export function composeSignature(signature: Signature, nodes: readonly string[]): Signature {
  const { node } = signature;
  return node === undefined || nodes.includes(node)
    ? signature
    : { ...signature, node: node.replace(/-1$/, '') };
}
