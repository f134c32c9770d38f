/** Paths of the Kubernetes API: `/apis/GROUP/VERSION/namespaces/NAMESPACE/PLURAL/NAME/PART`. */
import type { Resource } from '../api/resources.ts';

export interface Route {
  readonly resource: Resource;
  /** Empty for all namespaces. */
  readonly namespace: string;
  /** Empty for the whole collection. */
  readonly name: string;
  /** The subresource: `status`, `scale`, `eviction`, or empty. */
  readonly part: string;
}

export function routeOf(path: string, resources: readonly Resource[]): Route | undefined {
  const segments = path.split('/').filter((segment) => segment !== '');
  const isCore = segments.shift() === 'api';
  const groupVersion = segments.splice(0, isCore ? 1 : 2).join('/');
  const isNamespaced = segments[0] === 'namespaces' && segments.length > 2;
  const [, namespace = ''] = isNamespaced ? segments.splice(0, 2) : [];
  const [plural = '', name = '', part = ''] = segments;
  const resource = resources.find((each) => each.groupVersion === groupVersion && each.plural === plural);
  if (resource === undefined || (part !== '' && !resource.subresources.includes(part))) return undefined;
  return { resource, namespace, name, part };
}
