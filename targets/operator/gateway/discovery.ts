/** API discovery, which clients query first to learn the resources and their paths. */
import type { Resource } from '../api/resources.ts';

const VERBS = ['create', 'delete', 'get', 'list', 'patch', 'update', 'watch'] as const;

/** The discovery document for a path, or undefined if it is not a discovery path. */
export function discovered(path: string, all: readonly Resource[]): object | undefined {
  if (path === '/version')
    return { major: '1', minor: '29', gitVersion: 'v1.29.0+faultline', platform: 'faultline' };
  if (path === '/api') return { kind: 'APIVersions', versions: ['v1'], serverAddressByClientCIDRs: [] };
  if (path === '/apis') return { kind: 'APIGroupList', apiVersion: 'v1', groups: groups(all) };
  if (path === '/openapi/v3') return { paths: {} };
  const groupVersion = path.replace(/^\/apis?\//, '');
  const resources = all.filter((each) => each.groupVersion === groupVersion);
  if (resources.length === 0) return undefined;
  return {
    kind: 'APIResourceList',
    apiVersion: 'v1',
    groupVersion,
    resources: resources.flatMap((each) => [
      describeResource(each),
      ...each.subresources.map((part) => describeSubresource(each, part)),
    ]),
  };
}

function groups(all: readonly Resource[]): object[] {
  const versions = new Set(all.map(({ groupVersion }) => groupVersion));
  return [...versions]
    .filter((groupVersion) => groupVersion.includes('/'))
    .map((groupVersion) => {
      const [name, version] = groupVersion.split('/');
      const preferredVersion = { groupVersion, version };
      return { name, versions: [preferredVersion], preferredVersion };
    });
}

function describeResource({ plural, kind, shortNames, isNamespaced: namespaced }: Resource): object {
  const singularName = kind.toLowerCase();
  return { name: plural, singularName, namespaced, kind, verbs: VERBS, shortNames };
}

function describeSubresource({ plural, kind, isNamespaced: namespaced }: Resource, part: string): object {
  const common = { name: `${plural}/${part}`, singularName: '', namespaced };
  if (part === 'scale')
    return {
      ...common,
      group: 'autoscaling',
      version: 'v1',
      kind: 'Scale',
      verbs: ['get', 'patch', 'update'],
    };
  if (part === 'eviction')
    return { ...common, group: 'policy', version: 'v1', kind: 'Eviction', verbs: ['create'] };
  return { ...common, kind, verbs: ['get', 'patch', 'update'] };
}

/**
 * Some clients fetch the OpenAPI v2 document as protobuf before they send anything. This one has no schemas,
 * since the server validates all objects itself: `swagger: "2.0"`, `info: {title, version}`.
 */
export function emptySchemas(): Uint8Array {
  const text = (field: number, value: string) => [
    field * 8 + 2,
    value.length,
    ...[...value].map((char) => char.charCodeAt(0)),
  ];
  const info = [...text(1, 'faultline'), ...text(2, '1')];
  return new Uint8Array([...text(1, '2.0'), 2 * 8 + 2, info.length, ...info]);
}
