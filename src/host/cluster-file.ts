/** The description of a cluster that runs on its own, which its nodes and its clients share. */
import { existsSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError, messageOf } from '../core/errors.ts';
import type { NodeId } from '../core/node.ts';
import { isRecord } from '../core/record.ts';
import { type Settings, settingsInForce, settingValues, withSettingAliases } from '../core/setting.ts';
import type { Address } from '../env/real/dialler.ts';
import type { HostSpec } from '../env/real/host-protocol.ts';
import { resolveSettings } from '../target/resolve-settings.ts';
import type { Target } from '../target/target.ts';
import { loadModule } from './node.ts';

/** What the specs of the cluster's nodes have in common: see `HostSpec`. */
export type ClusterFile = Pick<HostSpec, 'nodes' | 'cluster' | 'targetPath' | 'settings' | 'addresses'>;

/** As a user writes it. Only `addresses` and one of `target` and `targetPath` are required. */
interface ClusterInput extends Partial<Omit<ClusterFile, 'settings'>> {
  /** The name of a bundled target. */
  readonly target?: string;
  readonly settings?: Settings | null;
}

export interface LoadedCluster {
  readonly cluster: ClusterFile;
  readonly target: Target<unknown>;
}

/** `source` is a file name or the JSON itself. Throws `BadInputError`. */
export async function loadCluster(source: string): Promise<LoadedCluster> {
  const input = parse(source);
  const { addresses = {}, nodes = Object.keys(addresses ?? {}) } = input;
  if (!Array.isArray(nodes) || nodes.length === 0) throw invalid('it lists no "addresses"');
  for (const id of nodes)
    if (!isAddress(addresses?.[id])) throw invalid(`the address of ${id} needs a "host" and a "port"`);
  const targetPath = input.targetPath ?? bundledPath(input.target);
  const target = await loadModule<Target<unknown>>(targetPath);
  const settings = { ...settingsInForce(target.settings), ...givenSettings(target, input.settings ?? {}) };
  return {
    target,
    cluster: { nodes, addresses, targetPath, settings, cluster: input.cluster ?? target.name },
  };
}

/** Like `loadCluster`, but rejects unknown settings and invalid values, as a node must. */
export async function loadClusterStrictly(source: string): Promise<LoadedCluster> {
  const { cluster, target } = await loadCluster(source);
  const chosen = resolveSettings(target, { given: cluster.settings, seed: 0, isSimulated: false });
  return { target, cluster: { ...cluster, settings: settingValues(chosen) } };
}

/** A node serves `/metrics`, `/health` and `/ready` on the port after its own. */
export function monitorAddress({ host, port }: Address): Address {
  return { host, port: port + 1 };
}

/** The node that a client contacts first: the one that FAULTLINE_NODE names, by default the first. */
export function homeNode({ nodes }: ClusterFile): NodeId {
  return nodes.find((id) => id === process.env.FAULTLINE_NODE) ?? nodes[0]!;
}

function parse(source: string): ClusterInput {
  let input: unknown;
  try {
    input = JSON.parse(source.trimStart().startsWith('{') ? source : readFileSync(source, 'utf8'));
  } catch (error) {
    throw invalid(messageOf(error));
  }
  if (!isRecord(input)) throw invalid('it must be a JSON object');
  return input;
}

function givenSettings(target: Target<unknown>, settings: Settings): Settings {
  if (!isRecord(settings)) throw invalid('"settings" must be a JSON object');
  return withSettingAliases(target.settings, settings);
}

function bundledPath(name: string | undefined): string {
  if (name === undefined) throw invalid('it names no "target"');
  const url = new URL(`../../targets/${name}/index${extname(import.meta.url)}`, import.meta.url);
  if (/^[a-z]+$/.test(name) && existsSync(url)) return fileURLToPath(url);
  throw invalid(`there is no bundled target ${JSON.stringify(name)}; "faultline list targets" names them`);
}

function isAddress(address: Address | undefined): boolean {
  return typeof address?.host === 'string' && Number.isInteger(address.port);
}

function invalid(reason: string): BadInputError {
  return new BadInputError('bad-argument', `the cluster file cannot be used: ${reason}`);
}
