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

/**
 * A Secret in which `namespace` has replaced the former one differs in every run. Returns its parts around
 * the host names, which do not.
 */
export function constantPartsOf(manifests: readonly Manifest[], namespace: string): Entry[] {
  const hostName = new RegExp(`(?<![\\w.-])[\\w.-]*${namespace}[\\w.-]*(?::\\d+)?`);
  return secretTextsOf(manifests)
    .filter(({ value }) => value.includes(namespace))
    .flatMap(({ value }) => value.split(hostName))
    .filter((part) => !/^[\w:]+:\/\/$/.test(part))
    .map((part) => ['', part]);
}
