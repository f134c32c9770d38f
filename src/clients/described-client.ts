/** Turns the descriptions among a target's clients into client factories. */
import { BadInputError } from '../core/errors.ts';
import type { ClientDescription } from '../target/client-description.ts';
import { type DescribedClient, isClientDescription } from '../target/described-client.ts';
import type { GivenClients, ServerClient, ServerClientFactory, ServerNode } from '../target/server-target.ts';
import { CONTRACTS } from './contracts.ts';
import { hasTransactions } from './feeds/feed-client.ts';
import { waitsMsOf } from './pipeline.ts';
import { PROTOCOLS } from './protocols.ts';
import { givenResources, resourceWaitsMs } from './resources/descriptions.ts';
import { type Section, sectionsOf } from './sections.ts';
import { type Mapping, Session } from './session.ts';
import { placeholdersIn } from './template.ts';

/** The descriptions must be valid. */
export function resolveClients(
  clients: GivenClients,
  portsOf: Mapping['portsOf'],
): Record<string, ServerClient> {
  return Object.fromEntries(
    Object.entries(clients).map(([workload, client]) => [
      workload,
      isClientDescription(client) ? factoryOf(workload, client, portsOf) : client,
    ]),
  );
}

function factoryOf(
  workload: string,
  description: ClientDescription,
  portsOf: Mapping['portsOf'],
): ServerClientFactory {
  const sections = sectionsOf(workload, description);
  const {
    mqtt,
    amqp,
    atLeastOnce = amqp !== undefined || (mqtt !== undefined && mqtt.qos !== 2),
  } = description;
  const described: DescribedClient = {
    description,
    resources: workload === 'resources' ? givenResources(sections[0]!) : undefined,
    waitsMs: workload === 'resources' ? resourceWaitsMs(sections[0]!) : waitsMsOf(description, sections),
    hasOneKey: CONTRACTS[workload]!.hasFixedKeys === true && !sections.some(namesKey),
    feed: workload === 'watch' ? { hasTransactions: hasTransactions(sections) } : undefined,
    isAtLeastOnce: atLeastOnce,
    omittedFunctions: Object.keys(CONTRACTS[workload]!.operations).filter(
      (f) => !sections.some(({ operations }) => operations.has(f)),
    ),
    checkRequirements: (deployment) =>
      checkRequirements(workload, sections, deployment?.deterministic === true),
    open: (options) => new Session({ workload, description, sections, portsOf }, options),
  };
  return Object.assign((node: ServerNode) => described.open({}).client(node), { described });
}

function namesKey({ operations }: Section): boolean {
  return placeholdersIn([...operations.values()]).some(({ name }) => name === 'key');
}

async function checkRequirements(
  workload: string,
  sections: readonly Section[],
  isSimulated: boolean,
): Promise<void> {
  for (const section of sections) {
    const { protocol, given } = section;
    const place = `clients.${workload}.${protocol}`;
    const variables = placeholdersIn(given).flatMap(({ name }) => /^env\.(.*)/.exec(name)?.[1] ?? []);
    const unset = variables.find((name) => process.env[name] === undefined);
    if (unset !== undefined)
      throw new BadInputError(
        'bad-description',
        `${place} needs the environment variable ${unset}, which is not set`,
      );
    if (given.tls && isSimulated)
      throw new BadInputError(
        'bad-description',
        `${place} has "tls", but the simulator cannot replay a client's TLS; ` +
          'use --on local, or let the server offer plain HTTP and remove "tls"',
      );
    if (given.tls) await (await import('./http/tls.ts')).tlsOptions(given.tls);
    const { library, check } = PROTOCOLS[protocol];
    await library?.load().catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
      const needed = library.names.map((name) => `the package "${name}"`).join(' and ');
      const message = `${place} needs ${needed}; run: npm install --save-dev ${library.names.join(' ')}`;
      throw new BadInputError('missing-package', message, error);
    });
    await check?.(section, place);
  }
}
