/** Locates the programs and certificates of a YAML file's clients, which run beside faultline. */
import path from 'node:path';
import type { ClientDescription } from '../target/client-description.ts';
import type { GivenClients } from '../target/server-target.ts';

/** Replaces `{dir}` in commands and in `tls` with the file's directory. */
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
      : withTlsFilesIn(directory, client);
  return Object.fromEntries(Object.entries(clients).map(([workload, client]) => [workload, located(client)]));
}

/** The description may not have been validated yet. */
function withTlsFilesIn<Client>(directory: string, client: Client): Client {
  const { http } = client as ClientDescription;
  if (typeof http?.tls !== 'object' || http.tls === null) return client;
  const fields = Object.entries(http.tls).map(([name, value]) => {
    const isPath = name !== 'serverName' && typeof value === 'string' && !value.startsWith('{env.');
    return [name, isPath ? path.resolve(directory, value.replace(/^\{dir\}/, '.')) : value];
  });
  return { ...client, http: { ...http, tls: Object.fromEntries(fields) } };
}
