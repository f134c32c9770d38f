/** The clients of a YAML file that are programs. They run beside faultline, and not on a node. */
import type { GivenClients } from '../target/server-target.ts';

/** Replaces `{dir}` in their commands with the file's directory. */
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
      : client;
  return Object.fromEntries(Object.entries(clients).map(([workload, client]) => [workload, located(client)]));
}
