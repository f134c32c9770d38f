/** Locates the programs and files of a YAML file's clients, which run beside faultline. */
import path from 'node:path';
import type { ClientDescription } from '../target/client-description.ts';
import type { GivenClients } from '../target/server-target.ts';

/** Replaces `{dir}` in commands and in paths with the file's directory. */
export function withProgramsIn<Client extends GivenClients[string]>(
  directory: string,
  clients: Readonly<Record<string, Client>>,
): Record<string, Client> {
  const located = (client: Client): Client =>
    'command' in client
      ? {
          ...client,
          command: client.command.map((word) => String(word).replaceAll('{dir}', () => directory)),
        }
      : withProtoFilesIn(
          directory,
          withTlsFilesIn(directory, withTlsFilesIn(directory, client, 'http'), 'grpc'),
        );
  return Object.fromEntries(Object.entries(clients).map(([workload, client]) => [workload, located(client)]));
}

/** The description may not have been validated yet. */
function withTlsFilesIn<Client>(directory: string, client: Client, protocol: 'http' | 'grpc'): Client {
  const section = (client as ClientDescription)[protocol];
  if (typeof section?.tls !== 'object' || section.tls === null) return client;
  const fields = Object.entries(section.tls).map(([name, value]) => {
    const isPath = name !== 'serverName' && typeof value === 'string' && !value.startsWith('{env.');
    return [name, isPath ? pathIn(directory, value) : value];
  });
  return { ...client, [protocol]: { ...section, tls: Object.fromEntries(fields) } };
}

function withProtoFilesIn<Client>(directory: string, client: Client): Client {
  const { grpc } = client as ClientDescription;
  const located = (given: unknown): unknown =>
    Array.isArray(given) ? given.map(located) : typeof given === 'string' ? pathIn(directory, given) : given;
  if (grpc?.proto === undefined) return client;
  const { proto, importPaths } = grpc;
  const imports = importPaths && { importPaths: located(importPaths) };
  return { ...client, grpc: { ...grpc, proto: located(proto), ...imports } };
}

function pathIn(directory: string, file: string): string {
  return path.resolve(directory, file.replace(/^\{dir\}/, '.'));
}
