/** The values in manifests that logs and messages must not show. */
import { containersOf, type Manifest, podsOf } from './manifest.ts';
import { secretTextsOf, textsOf } from './texts.ts';

type Entry = readonly [name: string, value: string];

export interface Credentials {
  /** The variables, flags and ConfigMap entries, of which those that look like passwords are masked. */
  readonly variables: readonly Entry[];
  /** The keys and decoded values of Secrets. */
  readonly secrets: readonly Entry[];
}

/** A password such as `postgres` is no secret if the application is named so, and the logs need the name. */
export function credentialsOf(manifests: readonly Manifest[]): Credentials {
  const images = podsOf(manifests)
    .flatMap(containersOf)
    .map(({ value }) => value.image);
  const names = [...manifests.map(({ object }) => object.metadata.name), ...images].join('\n');
  const entries = (texts: readonly { name: string; value: string }[]): Entry[] =>
    texts.filter(({ value }) => !names.includes(value.trim())).map(({ name, value }) => [name, value]);
  const flags = textsOf(manifests).map(({ name, value }) => {
    const [, flag = name, given = value] = /^(--[\w.-]+)=(.*)$/.exec(value) ?? [];
    return { name: flag, value: given };
  });
  return { variables: entries(flags), secrets: entries(secretTextsOf(manifests)) };
}
