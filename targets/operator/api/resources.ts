/** API resources, both built-in and custom, with the names that the Kubernetes API uses in its paths. */
import { KIND } from '../databases.ts';
import type { NewObject } from './objects.ts';
import type { Schema } from './schemas.ts';

export type Column = { readonly name: string; readonly type?: string; readonly jsonPath: string };

/** The field paths behind the scale subresource, which `kubectl scale` uses. */
export type ScalePaths = { readonly specReplicasPath: string; readonly statusReplicasPath: string };

export type DefinitionVersion = {
  readonly name: string;
  readonly served: boolean;
  readonly storage: boolean;
  readonly schema: { readonly openAPIV3Schema: Schema };
  readonly subresources?: { readonly status?: object; readonly scale?: ScalePaths };
  readonly additionalPrinterColumns?: readonly Column[];
};

/** A CustomResourceDefinition. Only one version is supported, so there is no conversion. */
export type Definition = Omit<NewObject, 'spec'> & {
  readonly spec: {
    readonly group: string;
    readonly scope: 'Namespaced' | 'Cluster';
    readonly names: {
      readonly kind: string;
      readonly plural: string;
      readonly shortNames?: readonly string[];
    };
    readonly versions: readonly [DefinitionVersion];
  };
};

export interface Resource {
  /** `group/version`, or just the version for the core group. */
  readonly groupVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly isNamespaced: boolean;
  readonly subresources: readonly string[];
  readonly scale?: ScalePaths | undefined;
  readonly columns: readonly Column[];
  readonly schema: Schema;
}

export function resourceOf(definition: NewObject): Resource {
  const { group, scope, names, versions } = (definition as Definition).spec;
  const [{ name, schema, subresources = {}, additionalPrinterColumns: columns = [] }] = versions;
  return {
    shortNames: [],
    ...names,
    groupVersion: `${group}/${name}`,
    isNamespaced: scope === 'Namespaced',
    subresources: Object.keys(subresources),
    scale: subresources.scale,
    columns,
    schema: schema.openAPIV3Schema,
  };
}

// Built-in kinds are validated only in the fields that this implementation reads.
const TEXT: Schema = { type: 'string' };
const listOf = (items: Schema): Schema => ({ type: 'array', items });
const some = (properties: Readonly<Record<string, Schema>>, required: readonly string[] = []): Schema => ({
  type: 'object',
  properties,
  required,
  'x-kubernetes-preserve-unknown-fields': true,
});
const all = (properties: Readonly<Record<string, Schema>>) => some(properties, Object.keys(properties));
const TEXTS: Schema = { type: 'object', additionalProperties: TEXT };

const POD = some({
  spec: some({ containers: listOf(some({ image: TEXT, args: listOf(TEXT) })) }),
  status: some({ conditions: listOf(some({ message: TEXT })) }),
});

const VERSION = some(
  {
    name: TEXT,
    schema: all({ openAPIV3Schema: some({}) }),
    subresources: some({ scale: all({ specReplicasPath: TEXT, statusReplicasPath: TEXT }) }),
    additionalPrinterColumns: listOf(all({ name: TEXT, jsonPath: TEXT })),
  },
  ['name', 'schema'],
);

const DEFINITION = all({
  spec: all({
    group: TEXT,
    scope: { enum: ['Namespaced', 'Cluster'] },
    names: all({ kind: TEXT, plural: TEXT }),
    versions: listOf(VERSION),
  }),
});

function builtIn(groupVersion: string, kind: string, more: Partial<Resource> = {}): Resource {
  const plural = `${kind.toLowerCase()}s`;
  return {
    groupVersion,
    kind,
    plural,
    shortNames: [],
    isNamespaced: true,
    subresources: ['status'],
    columns: [],
    schema: {},
    ...more,
  };
}

export const BUILT_IN: readonly Resource[] = [
  builtIn('v1', KIND.pod, {
    shortNames: ['po'],
    subresources: ['status', 'eviction'],
    schema: POD,
    columns: [
      { name: 'Ready', jsonPath: '.status.conditions[0].status' },
      { name: 'Status', jsonPath: '.status.phase' },
      { name: 'Role', jsonPath: '.status.conditions[1].reason' },
      { name: 'Image', jsonPath: '.spec.containers[0].image' },
      { name: 'Node', jsonPath: '.spec.nodeName' },
    ],
  }),
  builtIn('v1', KIND.claim, { shortNames: ['pvc'] }),
  builtIn('v1', 'ConfigMap', { shortNames: ['cm'] }),
  builtIn('v1', KIND.secret, { schema: some({ data: TEXTS }) }),
  builtIn('v1', KIND.service, { shortNames: ['svc'] }),
  builtIn('v1', KIND.event, {
    shortNames: ['ev'],
    columns: [
      { name: 'Type', jsonPath: '.type' },
      { name: 'Reason', jsonPath: '.reason' },
      { name: 'Message', jsonPath: '.message' },
    ],
  }),
  builtIn('policy/v1', KIND.budget, {
    shortNames: ['pdb'],
    schema: all({ spec: all({ minAvailable: { type: 'integer' }, selector: all({ matchLabels: TEXTS }) }) }),
  }),
  builtIn('coordination.k8s.io/v1', KIND.lease, { schema: all({ spec: some({}) }) }),
  builtIn('apiextensions.k8s.io/v1', KIND.definition, {
    shortNames: ['crd', 'crds'],
    isNamespaced: false,
    schema: DEFINITION,
  }),
];
