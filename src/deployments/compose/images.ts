/** Builds and pulls without moving a tag of the user's, which their next `docker compose up` would start. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Sharing } from './isolation/sharing.ts';
import { type ComposeModel, type ComposeService, mapValues, unescaped, without } from './model.ts';

const PRIVATE_REPOSITORY = 'faultline-compose';
const REFRESHING_POLICY = /^(always|daily|weekly|refresh|every_)/;

export interface Images {
  /** Its services only name their images. */
  readonly model: ComposeModel;
  /** One service per image to build, whatever the number of replicas. Undefined if there is none. */
  readonly builds: ComposeModel | undefined;
}

export function privateImages(model: ComposeModel, sharing: Sharing): Images {
  const { services = {} } = model;
  const built = Object.entries(services).filter(([, { build }]) => build !== undefined);
  const tags = new Map<string, string>();
  const builds = mapValues(Object.fromEntries(built), (service, name): ComposeService => {
    const { image, build, platform, depends_on: dependencies = {} } = service;
    const keepsTag = image !== undefined && sharing.has(`${name}.image`);
    const tag = keepsTag ? image : builtImage(name, service);
    if (image !== undefined) tags.set(normalized(image), tag);
    if (image !== undefined && !keepsTag) {
      sharing.note('built under a private tag', image);
      const [child] = built.find(([other, each]) => other !== name && isBasedOn(each, image)) ?? [];
      if (child !== undefined)
        sharing.reject(
          `"${child}" is built from ${image}, so the build of "${name}" must overwrite that tag`,
          `${name}.image`,
        );
    }
    return {
      image: tag,
      build: without(build!, 'cache_to', ...(keepsTag ? [] : ['tags'])),
      ...(platform !== undefined && { platform }),
      // The classic builder builds in this order.
      depends_on: mapValues(Object.fromEntries(built.filter(([other]) => other in dependencies)), () => ({
        condition: 'service_started',
      })),
    };
  });
  const named = mapValues(services, (service, name): ComposeService => {
    const tag = builds[name]?.image ?? tags.get(normalized(service.image ?? ''));
    if (tag !== undefined) return { ...without(service, 'build'), image: tag, pull_policy: 'never' };
    if (!REFRESHING_POLICY.test(service.pull_policy ?? '') || sharing.has(`${name}.image`)) return service;
    sharing.note('pulled only if missing', service.image!);
    return without(service, 'pull_policy', 'pull_refresh_after');
  });
  return {
    model: { ...model, services: named },
    builds: built.length === 0 ? undefined : { services: builds, secrets: model.secrets ?? {} },
  };
}

export function hasOnlyPrivateTags({ services = {} }: ComposeModel): boolean {
  return Object.values(services).every(({ image }) => image?.startsWith(`${PRIVATE_REPOSITORY}:`));
}

/** Compose would name the image after the project, which would leave one image per run. */
function builtImage(name: string, { build }: ComposeService): string {
  const hash = createHash('sha256').update(JSON.stringify(build)).digest('hex').slice(0, 12);
  return `${PRIVATE_REPOSITORY}:${name.slice(0, 100).replace(/^[.-]/, '_')}-${hash}`;
}

function normalized(image: string): string {
  return image.replace(/^docker\.io\/(library\/)?/, '').replace(/:latest$/, '');
}

function isBasedOn({ build = {} }: ComposeService, image: string): boolean {
  const { context = '', dockerfile = 'Dockerfile', dockerfile_inline: inline, args = {} } = build;
  let text = inline ?? '';
  try {
    text ||= readFileSync(resolve(unescaped(context), unescaped(dockerfile)), 'utf8');
  } catch {
    // The context is remote, or the build reports the missing file.
  }
  const all = (pattern: RegExp) => [...text.matchAll(pattern)].map(([, name]) => name!);
  const stages = all(/^\s*FROM\s.*\sAS\s+(\S+)/gim);
  const bases = all(/(?:^\s*FROM\s+(?:--\S+\s+)*|--from=)(\S+)/gim).filter((name) => !stages.includes(name));
  const values = [...all(/^\s*ARG\s+\w+="?([^\s"]+)/gim), ...Object.values(args)];
  const candidates = bases.some((name) => name.includes('$')) ? [...bases, ...values] : bases;
  return candidates.some((name) => normalized(name ?? '') === normalized(image));
}
