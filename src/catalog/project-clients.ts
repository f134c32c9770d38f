/** Validates and resolves the clients of a Compose project or of manifests, from a file and from a module. */
import { resolveClients } from '../clients/described-client.ts';
import { BadInputError } from '../core/errors.ts';
import type { Path, Problem } from '../core/schema.ts';
import { isClientDescription } from '../target/described-client.ts';
import type { GivenClients as Clients, ServerTarget } from '../target/server-target.ts';
import { clientsProblem } from './client-problems.ts';
import { unfinishedProblem } from './unfinished.ts';

export interface ProjectClientsInput {
  /** By role. */
  readonly ports: Readonly<Record<string, readonly number[]>>;
  /** Default: the only role with ports, if a client is described. */
  readonly clientRole: string | undefined;
  readonly settings: readonly string[];
  /** The clients of a YAML file, and the path of the map that has `clients`. */
  readonly file?: { readonly clients: Clients; readonly at: Path; errorOf(problem: Problem): BadInputError };
  readonly module?: { readonly file: string; readonly clients: Clients };
}

/** A module's client replaces that of the file for the same workload. Throws `BadInputError`. */
export function projectClients(input: ProjectClientsInput): Pick<ServerTarget, 'clients' | 'clientRole'> {
  const { ports, settings, file, module } = input;
  const unfinished =
    file && unfinishedProblem({ clientService: input.clientRole, clients: file.clients }, file.at);
  if (unfinished !== undefined) throw file!.errorOf(unfinished);
  const all = { ...module?.clients, ...file?.clients, ...module?.clients };
  const serving = Object.keys(ports).filter((name) => ports[name]!.length > 0);
  const isInferred = serving.length === 1 && Object.values(all).some(isClientDescription);
  const clientRole = input.clientRole ?? (isInferred ? serving[0] : undefined);
  const around = { settings, ports, clientRole, clientRoleField: 'clientService' };
  const ofFile = file && clientsProblem(file.clients, around, [...file.at, 'clients']);
  if (ofFile !== undefined) throw file!.errorOf(ofFile);
  const ofModule = module && clientsProblem(module.clients, around);
  if (ofModule !== undefined)
    throw new BadInputError('module-failed', `the module ${module!.file}: ${ofModule.message}`);
  return { clients: resolveClients(all, ({ role }) => ports[role!]!), ...(clientRole && { clientRole }) };
}
