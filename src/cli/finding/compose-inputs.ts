/** The files and images that a Compose project declares. Compose and its builder read them unobserved. */

import path from 'node:path';
import { parseDocument } from 'yaml';
import { wordsOf } from '../../core/escaping/shell-word.ts';
import { globPattern } from '../../core/glob.ts';
import { type ComposeService, unescaped } from '../../deployments/compose/model.ts';
import type { Stack } from '../../deployments/compose/stack.ts';
import { readText } from '../../store/contained-file.ts';
import type { OmissionReason } from '../../views/finding.ts';
import type { NeededFiles, Tree } from './project-files.ts';

interface Declared extends NeededFiles {
  readonly images: readonly string[];
}

type Paths = string | readonly Paths[] | { readonly path?: Paths } | null | undefined;

/** The references that `compose config` resolves, and so removes from the model. */
interface References {
  readonly include?: Paths;
  readonly services?: Record<string, { env_file?: Paths; extends?: { file?: string } } | null>;
}

export function composeInputs({ files, directory, model, next }: Stack): Declared {
  const sources = new Set(files);
  const withheld = new Map<string, OmissionReason>([[path.join(directory, '.env'), 'environment']]);
  for (const file of sources) {
    const { include, services }: References =
      parseDocument(readText(file) ?? '', { merge: true }).toJS() ?? {};
    const located = (paths: Paths): string[] =>
      flatPaths(paths).map((each) => path.resolve(path.dirname(file), each));
    const own = Object.values(services ?? {});
    for (const each of located([include, own.map((service) => service?.extends?.file)])) sources.add(each);
    for (const each of located(own.map((service) => service?.env_file))) withheld.set(each, 'environment');
  }
  for (const { file } of Object.values(model.secrets ?? {})) if (file) withheld.set(unescaped(file), 'key');
  const services = [model, next?.model].flatMap((each) => Object.values(each?.services ?? {}));
  const builds = services.flatMap(({ build }) => (build ? buildInputs(build) : []));
  const configs = Object.values(model.configs ?? {}).flatMap(({ file }) => (file ? unescaped(file) : []));
  const mounts = services
    .flatMap(({ volumes = [] }) => volumes)
    .flatMap(({ type, source }) => (type === 'bind' && source ? { root: unescaped(source) } : []));
  const { images: archives } = (model['x-faultline'] ?? {}) as { readonly images?: Paths };
  for (const each of flatPaths(archives)) sources.add(path.resolve(directory, each));
  const pulled = services.flatMap(({ image, build }) => (image && !build ? image : []));
  return {
    read: [...sources, ...configs, ...withheld.keys(), ...builds.flatMap(({ read }) => read)],
    trees: [...mounts, ...builds.flatMap(({ trees }) => trees)],
    withheld,
    images: [...pulled, ...builds.flatMap(({ images }) => images)],
  };
}

function flatPaths(paths: Paths): string[] {
  if (typeof paths === 'string') return [paths];
  if (Array.isArray(paths)) return paths.flatMap(flatPaths);
  return paths ? flatPaths((paths as { path?: Paths }).path) : [];
}

/** A build needs only what its Dockerfile takes from the context. */
export function buildInputs(build: NonNullable<ComposeService['build']>): Omit<Declared, 'withheld'> {
  const context = unescaped(build.context ?? '');
  if (!path.isAbsolute(context)) return { read: [], trees: [], images: [] };
  const dockerfile = path.resolve(context, unescaped(build.dockerfile ?? 'Dockerfile'));
  const text = (build.dockerfile_inline ?? readText(dockerfile) ?? '').replace(/\\\r?\n/g, ' ');
  const all = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, found]) => found!);
  const copied = all(/^\s*(?:COPY|ADD)\s+(?!.*--from=)(?:--\S+\s+)*(.*)/gim).flatMap((line) =>
    wordsOf(line.startsWith('[') ? line.replace(/^\[|\]\s*$|(?<=")\s*,/g, ' ') : line).slice(0, -1),
  );
  const mounted = all(/--mount=(?!\S*(?:from=|type=(?!bind)))(\S+)/g).map(
    (options) => /\b(?:source|src)=([^,]+)/.exec(options)?.[1] ?? '.',
  );
  const ignoreFiles = [`${dockerfile}.dockerignore`, path.join(context, '.dockerignore')];
  const rules = (readText(ignoreFiles[0]!) ?? readText(ignoreFiles[1]!) ?? '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({
      isKept: line.startsWith('!'),
      pattern: globPattern(path.join('/', line.replace(/^!/, ''))),
    }));
  const trees = [...copied, ...mounted].map((source): Tree => {
    const glob = source.replace(/\$\{[^}]*\}|\$\w+/g, '**');
    const wanted = globPattern(path.join('/', glob));
    const selects = (file: string): boolean => {
      const name = `/${path.relative(context, file)}`;
      return wanted.test(name) && rules.findLast(({ pattern }) => pattern.test(name))?.isKept !== false;
    };
    return { root: path.join(context, glob.replace(/[^/]*[*?[].*/, '')), selects };
  });
  const stages = ['scratch', ...all(/^\s*FROM\s.*\sAS\s+(\S+)/gim)];
  const images = all(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim).filter((name) => !stages.includes(name));
  return { read: [dockerfile, ...ignoreFiles], trees, images };
}
