/** The texts that an application reads: those of its pods' specifications, ConfigMaps and Secrets. */
import type { Path } from '../../../core/schema.ts';
import { decoded, type Manifest, ofKind, type Part, podsOf } from './manifest.ts';

export interface Text extends Part<string> {
  /** The variable, key or flag whose value it is; otherwise empty. */
  readonly name: string;
  replace(value: string): void;
}

/** These fields name images and the run's own objects, which keep their names. */
const NAME_FIELDS = /^(image|name|key|volumes|volumeMounts|affinity|serviceAccount(Name)?|imagePullSecrets)$/;

export function textsOf(manifests: readonly Manifest[]): Text[] {
  const ofPods = podsOf(manifests).flatMap(({ manifest, path, value }) => [
    ...textsIn(manifest, [...path, 'spec'], value.spec),
    ...textsIn(manifest, [...path, 'metadata', 'annotations'], value.metadata?.annotations ?? {}),
  ]);
  const ofMaps = ofKind(manifests, 'ConfigMap').flatMap((each) => entriesOf(each, 'data', 'binaryData'));
  return [...ofPods, ...ofMaps, ...secretTextsOf(manifests)];
}

export function secretTextsOf(manifests: readonly Manifest[]): Text[] {
  return ofKind(manifests, 'Secret').flatMap((each) => entriesOf(each, 'stringData', 'data'));
}

function textsIn(manifest: Manifest, at: Path, parent: object): Text[] {
  const fields = parent as Record<string, unknown>;
  return Object.entries(fields).flatMap(([key, value]): Text | Text[] => {
    const isItem = Array.isArray(parent);
    const path = [...at, isItem ? Number(key) : key];
    if (NAME_FIELDS.test(key) || value === null) return [];
    if (typeof value === 'object') return textsIn(manifest, path, value);
    if (typeof value !== 'string') return [];
    const flag = isItem ? /^--[\w.-]+$/.exec(String(parent[Number(key) - 1]))?.[0] : undefined;
    const name = flag ?? (key === 'value' ? String(fields.name ?? '') : '');
    return { manifest, path, value, name, replace: (text) => Object.assign(fields, { [key]: text }) };
  });
}

function entriesOf(manifest: Manifest, plainField: string, base64Field: string): Text[] {
  return [plainField, base64Field].flatMap((field) => {
    const entries = (manifest.object[field] ?? {}) as Record<string, string>;
    return Object.entries(entries).flatMap(([name, stored]) => {
      const value = field === plainField ? stored : decoded(stored);
      const replace = (text: string): void => {
        entries[name] = field === plainField ? text : Buffer.from(text).toString('base64');
      };
      return value === undefined ? [] : { manifest, path: [field, name], value, name, replace };
    });
  });
}
