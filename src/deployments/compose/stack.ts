/** What loading a Compose target has found out, and the deployment needs to start it. */
import { BadInputError } from '../../core/errors.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import type { GivenClients } from '../../target/server-target.ts';
import type { ExistingTestsOptions } from '../server/existing-tests.ts';
import type { ComposeProgram } from './cli.ts';
import type { NextVersion } from './faults/next-version.ts';
import { type ComposeModel, type Replica, unescaped } from './model.ts';

export interface Stack {
  readonly program: ComposeProgram;
  /** The Compose files, with the override file of an upgrade. */
  readonly files?: readonly string[];
  /** The directory of the first Compose file. */
  readonly directory: string;
  /** The target's variables. Compose reads them again when it creates secrets and builds images. */
  readonly environment: Readonly<Record<string, string>>;
  /** What the user should know about how the files were read. */
  readonly notes: readonly string[];
  readonly model: ComposeModel;
  readonly replicas: readonly Replica[];
  readonly next?: NextVersion | undefined;
  readonly clients: ClientSources;
  /** The command of `x-faultline.tests`. */
  readonly tests?: ExistingTestsOptions['tests'] | undefined;
}

/** What the simulator needs to create the clients again. */
export interface ClientSources {
  /** The clients of `x-faultline`, as data. */
  readonly inFile: GivenClients;
  /** By service. */
  readonly ports: Readonly<Record<string, readonly number[]>>;
  /** The target is a module, and not only Compose files. */
  readonly hasModule: boolean;
}

export function composeTarget(target: LoadedTarget): LoadedTarget<'compose'> & { readonly stack: Stack } {
  if (target.kind === 'compose') return target as LoadedTarget<'compose'> & { readonly stack: Stack };
  const message = `the deployment "compose" runs Compose files, and "${target.name}" names none; use --on docker`;
  throw new BadInputError('no-capability', message);
}

/** The names and values of the variables of all services. Empty for a target that is no Compose project. */
export function serviceVariablesOf(target: LoadedTarget): [string, string][] {
  if (target.kind !== 'compose') return [];
  const { model, next } = composeTarget(target).stack;
  return [model, next?.model]
    .flatMap((each) => Object.values(each?.services ?? {}))
    .flatMap(({ environment = {} }) => Object.entries(environment))
    .map(([name, value]) => [name, unescaped(String(value ?? ''))]);
}
