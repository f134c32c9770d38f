/** The order in which `helm install` would create the objects that are hooks. */
import { type Manifest, titleOf } from './manifest.ts';

/** Each list has titles such as `Job/migrate`, in the order of creation. */
export interface InstallHooks {
  /** These come before the objects that are not hooks. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** The manifests must still have their annotations. A hook for both events counts only as `pre-install`. */
export function installHooks(manifests: readonly Manifest[]): InstallHooks {
  const hooks = manifests
    .map((manifest) => {
      const { name, annotations = {} } = manifest.object.metadata;
      const events = (annotations['helm.sh/hook'] ?? '').split(',').map((event) => event.trim());
      return {
        title: titleOf(manifest),
        name,
        events,
        weight: Number(annotations['helm.sh/hook-weight']) || 0,
      };
    })
    .sort((a, b) => a.weight - b.weight || Number(a.name > b.name) - Number(a.name < b.name));
  const titlesFor = (event: string): string[] =>
    hooks.filter(({ events }) => events.includes(event)).map(({ title }) => title);
  const before = titlesFor('pre-install');
  return { before, after: titlesFor('post-install').filter((title) => !before.includes(title)) };
}
