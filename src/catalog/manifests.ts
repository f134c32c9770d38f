/** Loads Kubernetes manifests, or a target file or module that names them, as a server target of pods. */

import { hash } from 'node:crypto';
import path from 'node:path';
import * as v from 'valibot';
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import {
  dottedPath,
  duration,
  findProblem,
  flag,
  listOf,
  type Path,
  type Problem,
  strictFields,
  text,
} from '../core/schema.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { Application, ServiceEntry } from '../deployments/kubernetes/manifests/application.ts';
import { type IsolatedApplication, isolate } from '../deployments/kubernetes/manifests/isolation.ts';
import { type ClusterDeclaration, clusterOf, splitDeclaration } from '../target/cluster-declaration.ts';
import type { ManifestsTarget } from '../target/manifests-target.ts';
import type { LoadedManifestsTarget } from '../target/server-target.ts';
import { withProgramsIn } from './client-programs.ts';
import { CLUSTER_FIELDS, clusterProblem } from './cluster-fields.ts';
import { type InputSource, STANDARD_INPUT } from './manifests-files.ts';
import { readManifests, shown } from './manifests-input.ts';
import { projectClients } from './project-clients.ts';
import { EGRESS, projectSettings } from './project-settings.ts';
import { RECOVERY_FIELDS } from './recovery-fields.ts';
import { COMMON_FIELDS } from './server.ts';
import {
  asWritten,
  SHORT_FORM_FIELDS,
  type ShortForm,
  shortFormProblem,
  withLongForm,
} from './short-form.ts';
import { CLIENTS } from './target-schema.ts';
import { withTypedText } from './typed-text.ts';
import { readYaml } from './yaml-file.ts';

const FIELDS = {
  manifests: v.union([text, v.pipe(listOf(text), v.minLength(1))], 'a path, a list of paths, or "-"'),
  clientService: v.optional(text),
  startTimeoutS: v.optional(duration('at least 1 s')),
  ...RECOVERY_FIELDS,
  waitForSetup: v.optional(flag),
  omit: v.optional(listOf(text)),
  egress: v.optional(v.picklist(EGRESS)),
  share: v.optional(listOf(text)),
  verbatim: v.optional(listOf(text)),
};

/** The shape of a target file with `manifests`. */
export function manifestsFileSchema(
  clients: v.GenericSchema,
  shortForm = SHORT_FORM_FIELDS,
): v.GenericSchema {
  return strictFields({
    ...FIELDS,
    ...CLUSTER_FIELDS,
    clients: v.optional(clients),
    ...shortForm,
    name: v.optional(text),
    summary: v.optional(text),
  });
}

const { name, summary, clients, workloads, setUp, role, errors, settings, readyTimeoutS } = COMMON_FIELDS;
const MODULE = strictFields({
  ...{ name, summary, workloads, setUp, role, errors, settings, readyTimeoutS },
  ...FIELDS,
  cluster: COMMON_FIELDS.cluster,
  clients: v.optional(clients),
} satisfies Record<keyof ManifestsTarget, v.GenericSchema>);

interface Origin {
  /** The paths of the target are relative to it. */
  readonly directory: string;
  readonly stdin: InputSource | undefined;
  /** Where the target declares its cluster. Default: in the field `cluster`, as a module does. */
  readonly clusterPath?: Path;
  /** Reports a problem with a field of the target. */
  errorOf(problem: Problem): BadInputError;
}

/** Files, a directory or `-`. The load is test commands or probes. */
export function loadManifests(names: readonly string[], stdin?: InputSource): Promise<LoadedManifestsTarget> {
  const given = { name: names[0] === STANDARD_INPUT ? 'stdin' : path.basename(names[0]!), manifests: names };
  return load(given, {
    directory: '',
    stdin,
    errorOf: ({ message }) => new BadInputError('bad-option', message),
  });
}

export async function loadManifestsFile(file: string, stdin?: InputSource): Promise<LoadedManifestsTarget> {
  const yaml = await readYaml({
    file: path.relative('', file),
    option: 'the target',
    code: 'bad-target-file',
  });
  const written = withTypedText(
    yaml,
    yaml.parse(manifestsFileSchema(CLIENTS), { nameOf: dottedPath }),
  ) as Omit<ManifestsTarget, 'name' | 'setUp'> & ShortForm & ClusterDeclaration;
  const errorAt = ({ path: at, message }: Problem): BadInputError => yaml.error(yaml.lineOf(at), message);
  const problem = shortFormProblem(written);
  if (problem !== undefined) throw errorAt(problem);
  const { others: given, ...declared } = splitDeclaration(withLongForm(written));
  const directory = path.dirname(file);
  return load(
    { name: path.basename(file), ...given, ...declared, clients: withProgramsIn(directory, given.clients) },
    { directory, stdin, clusterPath: [], errorOf: (each) => errorAt(asWritten(each, written)) },
  );
}

export function loadManifestsModule(
  exported: object,
  file: string,
  stdin?: InputSource,
): Promise<LoadedManifestsTarget> {
  const errorOf = ({ message }: Problem) =>
    new BadInputError('module-failed', `the module ${file}: ${message}`);
  const problem = findProblem(MODULE, exported);
  if (problem !== undefined) throw errorOf(problem);
  return load(exported as ManifestsTarget, { directory: path.dirname(file), stdin, errorOf });
}

async function load(given: ManifestsTarget, origin: Origin): Promise<LoadedManifestsTarget> {
  const {
    manifests,
    clientService: _,
    startTimeoutS,
    waitForSetup,
    egress,
    omit,
    share,
    verbatim,
    clients = {},
    ...shared
  } = given;
  const names = [manifests]
    .flat()
    .map((each) => (each === STANDARD_INPUT ? each : path.resolve(origin.directory, each)));
  const { documents, notes } = await readManifests(names, origin.stdin);
  // Only the cluster can tell `db.prod` from `myshop.app`, so the deployment checks such names.
  const isolated = isolate(documents, { omit, share, verbatim }, { isFenced: true, namespaces: [] });
  const layout = isolated.owners.flatMap(({ name: role, nodes }) => nodes.map((id) => ({ id, role })));
  const roles = [...new Set(layout.map((node) => node.role))];
  const { service, clientRole } = entranceOf(given, isolated, roles, origin);
  const first = (role: string): number[] =>
    service?.owners.includes(role) ? service.ports.map(({ targetPort }) => targetPort) : [];
  const ports = Object.fromEntries(
    roles.map((role) => [role, [...new Set([...first(role), ...isolated.ports[role]!])]]),
  );
  const outline = { layout, ports, settings: Object.keys(given.settings ?? {}) };
  const resolved = projectClients({
    ...outline,
    clientRole,
    file: { clients, at: [], errorOf: origin.errorOf },
  });
  const cluster = clusterOf(given) && { cluster: { ...given.cluster, ports } };
  const problem = clusterProblem({ ...resolved, ...cluster }, outline, origin.clusterPath ?? ['cluster']);
  if (problem !== undefined) throw origin.errorOf(problem);
  const application: Application = {
    ...isolated,
    clientService: service,
    notes: [...notes, ...isolated.notes],
    // A deployment that states no facts about its cluster gets the cautious guesses.
    objectsIn: (namespace) => isolated.inCluster({ isFenced: false }).objectsIn(namespace),
    inCluster(cluster) {
      const variant = isolated.inCluster(cluster);
      return { ...variant, notes: [...notes, ...variant.notes] };
    },
  };
  const onlyOnKubernetes = (): never => {
    throw new BadInputError('no-capability', `${given.name} runs only on "kubernetes"`);
  };
  return {
    summary: `the pods of ${names.map(shown).join(' and ')}`,
    ...shared,
    ...resolved,
    ...cluster,
    nodeCount: layout.length,
    ports: [],
    command: onlyOnKubernetes,
    // The deployment supplies this client, because it needs the pods.
    clients: { ...resolved.clients, [TEST_COMMANDS]: onlyOnKubernetes },
    settings: { ...given.settings, ...projectSettings('manifests', { startTimeoutS, waitForSetup, egress }) },
    layout,
    application,
    isPiped: names.includes(STANDARD_INPUT),
    digest: hash('sha256', JSON.stringify(documents)),
  } as LoadedManifestsTarget;
}

interface Entrance {
  readonly service?: ServiceEntry;
  readonly clientRole?: string;
}

/** Where the clients connect. `roles` are the owners that have nodes. */
function entranceOf(
  { clientService: wanted, clients = {} }: ManifestsTarget,
  { services }: IsolatedApplication,
  roles: readonly string[],
  { errorOf }: Origin,
): Entrance {
  const roleOf = ({ owners }: ServiceEntry): string | undefined =>
    owners.find((each) => roles.includes(each));
  const usable = services.filter((each) => each.ports.length > 0 && roleOf(each) !== undefined);
  const fixed = usable.filter(({ isDynamic }) => !isDynamic);
  const isInferred = wanted === undefined && fixed.length === 1 && Object.keys(clients).length > 0;
  const service = isInferred ? fixed[0] : usable.find((each) => each.name === wanted);
  if (service !== undefined) return { service, clientRole: roleOf(service)! };
  if (wanted === undefined) return {};
  if (roles.includes(wanted)) return { clientRole: wanted };
  const message = services.some((each) => each.name === wanted)
    ? `clientService names the Service "${wanted}", which has no TCP port or selects no pod of the manifests; ` +
      'a Service whose pods are chosen at run time needs a cluster IP, and a Role that may change pods or endpoints'
    : unknownName('clientService', wanted, [...new Set([...usable.map((each) => each.name), ...roles])]);
  throw errorOf({ path: ['clientService'], message });
}
