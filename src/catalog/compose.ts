/** Loads a Compose file, or a module that names one, as a server target whose nodes are the services. */

import { existsSync, statSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import path from 'node:path';
import * as v from 'valibot';
import { DEFAULT_COMPOSE_FILES } from '../core/compose-files.ts';
import { BadInputError } from '../core/errors.ts';
import { type RecoveryDeclaration, recoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import { unknownName } from '../core/nearest.ts';
import { dottedPath, duration, findProblem, flag, listOf, strictFields, text } from '../core/schema.ts';
import type { Setting } from '../core/setting.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { findCompose, readModel } from '../deployments/compose/cli.ts';
import { nextVersionOf, type UpgradeSource } from '../deployments/compose/faults/next-version.ts';
import { LIST_SEPARATOR } from '../deployments/compose/isolation/sharing.ts';
import { type ComposeModel, replicasOf, unescaped, unsupported } from '../deployments/compose/model.ts';
import type { Stack } from '../deployments/compose/stack.ts';
import { type ClusterDeclaration, clusterOf, splitDeclaration } from '../target/cluster-declaration.ts';
import type { ComposeTarget } from '../target/compose-target.ts';
import type { LoadedComposeTarget } from '../target/server-target.ts';
import { withProgramsIn } from './client-programs.ts';
import { CLUSTER_FIELDS, clusterProblem, words } from './cluster-fields.ts';
import { composeClients, unescaped as withDollarSigns } from './compose-clients.ts';
import { EGRESS, projectSettings } from './project-settings.ts';
import { RECOVERY_FIELDS } from './recovery-fields.ts';
import { COMMON_FIELDS } from './server.ts';
import { SHORT_FORM_FIELDS, withLongForm } from './short-form.ts';
import { CLIENTS } from './target-schema.ts';
import { UNFINISHED } from './unfinished.ts';

const EXTENSION = 'x-faultline';

const TESTS = 'one service and its command, as in { web: npm test }';
const FIRST_STARTS = ['cached', 'each'] as const;

const UPGRADE = v.optional(v.union([text, v.record(v.string(), text)], 'a file, or images by service'));

export const OPTIONS = strictFields({
  clients: v.optional(CLIENTS),
  ...SHORT_FORM_FIELDS,
  clientService: v.optional(text),
  upgrade: UPGRADE,
  tests: v.optional(v.record(v.string(), words, TESTS)),
  jobs: v.optional(listOf(text)),
  startTimeoutS: v.optional(duration('at least 1 s')),
  waitForSetup: v.optional(flag),
  ...RECOVERY_FIELDS,
  ...CLUSTER_FIELDS,
  survivesLostDisks: v.optional(flag),
  egress: v.optional(v.picklist(EGRESS)),
  share: v.optional(listOf(text)),
  empty: v.optional(listOf(text)),
  images: v.optional(listOf(text)),
  firstStart: v.optional(v.picklist(FIRST_STARTS)),
});

const { name, summary, clients, workloads, setUp, role, errors, settings, readyTimeoutS } = COMMON_FIELDS;
const TARGET = strictFields({
  ...{ name, summary, clients, workloads, setUp, role, errors, settings, readyTimeoutS },
  compose: v.union([text, v.pipe(listOf(text), v.minLength(1))], 'a path or a list of paths'),
  cluster: COMMON_FIELDS.cluster,
  readClock: COMMON_FIELDS.readClock,
  ...RECOVERY_FIELDS,
  survivesLostDisks: COMMON_FIELDS.survivesLostDisks,
  environment: v.optional(v.record(v.string(), v.string())),
  clientService: v.optional(text),
  upgrade: UPGRADE,
} satisfies Record<keyof ComposeTarget, v.GenericSchema>);

/** Compose files or a directory. Without `x-faultline.clients`, the test commands are the load. */
export function loadComposeFiles(files: readonly string[]): Promise<LoadedComposeTarget> {
  return load({ name: path.basename(files[0]!), compose: files, clients: {} }, files[0]!, false);
}

export function loadComposeModule(exported: object, file: string): Promise<LoadedComposeTarget> {
  const problem = findProblem(TARGET, exported);
  if (problem !== undefined)
    throw new BadInputError('module-failed', `the module ${file}: ${problem.message}`);
  return load(exported as ComposeTarget, file, true);
}

async function load(given: ComposeTarget, file: string, hasModule: boolean): Promise<LoadedComposeTarget> {
  const { compose, environment = {}, clientService: ownService, upgrade: ownUpgrade, ...shared } = given;
  const files = [compose].flat().map((each) => path.resolve(path.dirname(file), each));
  const missing = files.find((each) => !existsSync(each));
  if (missing !== undefined)
    throw new BadInputError('no-such-file', `there is no Compose file or target file ${missing}`);
  const directory = directoryOf(files);
  const program = await findCompose();
  const source = { files: directory === files[0] ? [] : files, directory, environment };
  const model = await readModel(program, source);
  const options = optionsOf(model);
  const replicas = replicasOf(model, options.jobs);
  const layout = replicas.flatMap(({ id, service, isJob }) => (isJob ? [] : [{ id, role: service }]));
  const services = [...new Set(layout.map((node) => node.role))];
  const clientService = ownService ?? options.clientService;
  if (clientService !== undefined && !UNFINISHED.test(clientService) && !services.includes(clientService))
    throw new BadInputError('unknown-name', unknownName('clientService', clientService, services));
  const composeFiles = source.files.length > 0 ? files : defaultFilesIn(directory);
  const { clients, inFile, ports, ...clientRole } = await composeClients({
    ...{ model, services, clientService, settings: Object.keys(given.settings ?? {}) },
    files: composeFiles,
    inFile: withProgramsIn(directory, withLongForm(options).clients),
    written: options,
    module: { file, clients: given.clients },
  });
  const declared =
    clusterOf(given) ?? splitDeclaration(withDollarSigns(options) as ClusterDeclaration).cluster;
  const cluster = declared && { cluster: { ...declared, ports } };
  const outline = { layout, ports, settings: Object.keys(given.settings ?? {}) };
  const problem = clusterProblem({ ...clientRole, ...cluster }, outline, [
    clusterOf(given) ? 'cluster' : EXTENSION,
  ]);
  if (problem !== undefined) throw unsupported(problem.message);
  const upgrade = resolved(ownUpgrade, path.dirname(file)) ?? resolved(options.upgrade, directory);
  const next = upgrade === undefined ? undefined : await nextVersionOf(upgrade, { program, source, model });
  const upgradedNodes = layout.flatMap(({ id, role }) => (next?.services.includes(role) ? id : []));
  if (next !== undefined && upgradedNodes.length === 0) throw unsupported('the upgrade changes only jobs');
  const stack: Stack = {
    program,
    files: typeof upgrade === 'string' ? [...composeFiles, upgrade] : composeFiles,
    directory,
    environment,
    notes: notesOn(source.files),
    model,
    replicas,
    next,
    tests: testsCommand(options, layout),
    clients: { inFile, ports, hasModule },
  };
  const onlyOnCompose = (): never => {
    throw new BadInputError('no-capability', `${given.name} runs only on "compose" and "sim"`);
  };
  return {
    summary: `the services of ${files.join(' and ')}`,
    ...(options.survivesLostDisks === true && { survivesLostDisks: true }),
    ...recoveryDeclaration(options as RecoveryDeclaration),
    ...shared,
    ...clientRole,
    ...cluster,
    nodeCount: layout.length,
    ports: [],
    command: onlyOnCompose,
    // The deployment supplies this client, because it needs the containers.
    clients: { ...clients, [TEST_COMMANDS]: onlyOnCompose },
    settings: { ...given.settings, ...settingsOf(options) },
    ...(next && { versions: ['current', 'next'], upgradedNodes }),
    layout,
    stack,
  };
}

function resolved(upgrade: UpgradeSource | undefined, directory: string): UpgradeSource | undefined {
  return typeof upgrade === 'string' ? path.resolve(directory, upgrade) : upgrade;
}

/** Compose would go on to search the parents of a directory, and find another project. */
function directoryOf([first = '', ...others]: readonly string[]): string {
  if (others.length > 0 || !statSync(first).isDirectory()) return path.dirname(first);
  const hasFile = [...DEFAULT_COMPOSE_FILES, '.env'].some((name) => existsSync(path.join(first, name)));
  if (hasFile || process.env.COMPOSE_FILE) return first;
  const message = `${first} is a directory without ${DEFAULT_COMPOSE_FILES[0]}; name a Compose file or a target's module`;
  throw new BadInputError('no-such-file', message);
}

function defaultFilesIn(directory: string): string[] {
  const overrides = DEFAULT_COMPOSE_FILES.map((name) => name.replace(/ya?ml$/, 'override.$&'));
  return [...DEFAULT_COMPOSE_FILES, ...overrides]
    .map((name) => path.join(directory, name))
    .filter((file) => existsSync(file));
}

function notesOn(files: readonly string[]): string[] {
  const [file = ''] = files;
  if (files.length !== 1 || !DEFAULT_COMPOSE_FILES.includes(path.basename(file))) return [];
  return ['yaml', 'yml']
    .map((extension) => file.replace(/ya?ml$/, `override.${extension}`))
    .filter((override) => existsSync(override))
    .map(
      (override) =>
        `${path.basename(override)} is not read; to include it, name the directory instead of the file`,
    );
}

type Options = v.InferOutput<typeof OPTIONS>;

function optionsOf(model: ComposeModel): Options {
  const given = model[EXTENSION] ?? {};
  const problem = findProblem(OPTIONS, given, (at) => dottedPath([EXTENSION, ...at]));
  if (problem !== undefined)
    throw unsupported(problem.isUnknown ? `${EXTENSION} has an ${problem.message}` : problem.message);
  const services = Object.keys(model.services ?? {});
  const unknown = (given as Options).jobs?.find((job) => !services.includes(job));
  if (unknown !== undefined)
    throw unsupported(unknownName(`service in ${EXTENSION}.jobs`, unknown, services));
  return given as Options;
}

function testsCommand({ tests }: Options, layout: LoadedComposeTarget['layout']): Stack['tests'] {
  if (tests === undefined) return undefined;
  const [entry, ...others] = Object.entries(tests);
  if (entry === undefined || others.length > 0) throw unsupported(`${EXTENSION}.tests must be ${TESTS}`);
  const [service, given] = entry;
  const node = layout.find(({ role }) => role === service);
  if (node === undefined) {
    const services = [...new Set(layout.map(({ role }) => role!))];
    throw unsupported(unknownName(`long-running service in ${EXTENSION}.tests`, service, services));
  }
  const parts = [given].flat().map((each) => unescaped(String(each)));
  const argv = typeof given === 'string' ? ['sh', '-c', ...parts] : parts;
  // Compose has filled in its variables, so the name in the history leaves out what may be a credential.
  const command = parts.join(' ').replace(/=\S+/g, '=…');
  return { service: node.id, command, argv };
}

function settingsOf(options: Options): Record<string, Setting> {
  const { share = [], empty = [], images = [] } = options;
  return {
    ...projectSettings('compose', options),
    jobs: { doc: 'More services that run to completion during startup, as in a:b.', default: '' },
    share: {
      doc: 'Paths, volumes, networks, hosts and privileges that the run uses as they are, as in ./data:backend.',
      default: share.map((entry) => (isIPv6(entry) ? `[${entry}]` : entry)).join(LIST_SEPARATOR),
    },
    empty: {
      doc: 'Paths in writable bind mounts whose content is not copied, as in ./data:./logs.',
      default: empty.join(LIST_SEPARATOR),
    },
    images: {
      doc: 'In the simulator: archives from "docker save" or OCI layouts, as in app.tar:db.tar.',
      default: images.join(LIST_SEPARATOR),
    },
    firstStart: {
      doc: 'In the simulator: whether a database creates its files once for all runs, or in each.',
      default: options.firstStart ?? 'cached',
      choices: FIRST_STARTS,
    },
  };
}
