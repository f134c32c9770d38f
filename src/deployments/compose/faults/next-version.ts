/** The version of a Compose project that the `upgrade` nemesis moves to. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { BadInputError } from '../../../core/errors.ts';
import { unknownName } from '../../../core/nearest.ts';
import { type ComposeProgram, type ModelSource, readModel } from '../cli.ts';
import { type ComposeModel, mapValues, unsupported, without } from '../model.ts';
import { withOverrideFile } from '../override-file.ts';
import { IMAGE_SOURCE } from '../pre-start.ts';

/** An override file, or images by service. */
export type UpgradeSource = string | Readonly<Record<string, string>>;

export interface NextVersion {
  readonly model: ComposeModel;
  /** The services that differ. */
  readonly services: readonly string[];
}

/** What a new container can change without new networks, volumes or replicas. */
const CHANGEABLE: readonly string[] = [
  ...['image', 'build', 'pull_policy', 'command', 'entrypoint', 'environment', 'working_dir', 'user', 'init'],
  ...['healthcheck', 'labels', 'stop_signal', 'stop_grace_period', 'post_start', 'pre_stop'],
];

/** The path of an override file must be absolute. Throws `BadInputError`. */
export async function nextVersionOf(
  upgrade: UpgradeSource,
  current: { readonly program: ComposeProgram; readonly source: ModelSource; readonly model: ComposeModel },
): Promise<NextVersion> {
  const { program, source, model: before } = current;
  if (typeof upgrade === 'string' && !existsSync(upgrade))
    throw new BadInputError('no-such-file', `there is no Compose file ${upgrade}, which "upgrade" names`);
  const model =
    typeof upgrade === 'string'
      ? await readModel(program, await withOverrideFile(program, source, upgrade))
      : withImages(before, upgrade);
  const part = changedKeys(before, model).find((key) => key !== 'services' && !key.startsWith('x-'));
  if (part !== undefined) throw unsupported(`the upgrade changes the project's "${part}"`);
  const services = changedKeys(before.services ?? {}, model.services ?? {});
  if (services.length === 0) throw unsupported('the upgrade changes no service');
  for (const name of services) {
    const [old, next] = [before.services?.[name], model.services?.[name]];
    if (old === undefined || next === undefined) throw unsupported(`the upgrade adds or removes "${name}"`);
    const field = changedKeys(old, next).find((key) => !CHANGEABLE.includes(key));
    if (field !== undefined)
      throw unsupported(
        `the upgrade changes "${field}" of "${name}"; it may change ${CHANGEABLE.join(', ')}`,
      );
  }
  return { model, services };
}

function withImages(model: ComposeModel, images: Readonly<Record<string, string>>): ComposeModel {
  const { services = {} } = model;
  const unknown = Object.keys(images).find((name) => !Object.hasOwn(services, name));
  if (unknown !== undefined)
    throw unsupported(unknownName('service in "upgrade"', unknown, Object.keys(services)));
  return {
    ...model,
    services: mapValues(services, (service, name) => {
      const image = images[String(service[IMAGE_SOURCE] ?? name)]?.split('$').join('$$');
      return image === undefined ? service : { ...without(service, 'build'), image };
    }),
  };
}

function changedKeys(a: Readonly<Record<string, unknown>>, b: Readonly<Record<string, unknown>>): string[] {
  return Object.keys({ ...a, ...b }).filter((key) => !isDeepStrictEqual(a[key], b[key]));
}
