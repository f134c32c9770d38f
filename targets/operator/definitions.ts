/**
 * The operator's CustomResourceDefinitions. The bundled API server preloads them; others need the manifests.
 */
import type { Column, Definition, DefinitionVersion } from './api/resources.ts';
import type { Schema } from './api/schemas.ts';
import { DOMAIN, KIND } from './databases.ts';

type Properties = Readonly<Record<string, Schema>>;

const text = (description: string, more: Schema = {}): Schema => ({ type: 'string', description, ...more });
const flag = (description: string): Schema => ({ type: 'boolean', description });
const integer = (description: string, more: Schema = {}): Schema => ({
  type: 'integer',
  description,
  minimum: 1,
  ...more,
});
const fields = (required: readonly string[], properties: Properties): Schema => ({
  type: 'object',
  required,
  properties,
});

const DNS_LABEL: Schema = { pattern: '^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$' };
const ANY: Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const NAMES: Schema = { type: 'array', items: { type: 'string' } };
const DATABASE = text('The name of a DatabaseCluster.');

const CHANGE: Properties = {
  table: text('Its rows are the objects under the keys rows/TABLE/.', DNS_LABEL),
  version: integer('What the table has afterwards; it begins with 0, and skips none.'),
  from: text('The column that goes.'),
  to: text('The column that takes its place. Without one it is dropped, which takes a backup.'),
  multiplyBy: { type: 'number', description: 'What numbers are multiplied by on the way.', default: 1 },
  backup: text('A DatabaseBackup of the database: the way back, where a column is dropped.'),
};

const CLUSTER = fields(['size', 'version'], {
  size: integer('Members. An even number survives no more failures than the one below it.', { maximum: 7 }),
  version: text('The tag of the image. Its first number cannot go down.', {
    pattern: '^\\d+(\\.\\d+)*(-[a-z0-9]+)?$',
  }),
  storage: text('The size of volumes that are made from now on.', {
    pattern: '^\\d+[MGT]i$',
    default: '1Gi',
  }),
  secretRevision: integer('Change it, and the members get a new secret without a pause.', { default: 1 }),
  replaceAfterSeconds: integer('A member that is not ready for so long is replaced.', { default: 600 }),
  rollBackAfterSeconds: integer('A version that does not start within this time is rolled back.', {
    default: 120,
  }),
  paused: flag('The operator touches nothing.'),
  deletionProtection: flag('If true, a deleted cluster keeps running until this field is unset.'),
  restoreFrom: text('The DatabaseBackup that it begins with; only when it is made.'),
  backups: fields(['everySeconds', 'keep'], {
    everySeconds: integer('So often a backup is due.'),
    keep: integer('So many complete ones are kept.'),
  }),
  migrations: {
    type: 'array',
    description: 'Each becomes a SchemaMigration.',
    items: fields(['table', 'version', 'from'], CHANGE),
  },
});

interface DefinitionOptions {
  readonly kind: string;
  readonly shortName: string;
  readonly properties: Properties;
  /** The JSON path of each printer column, by name. */
  readonly columns: Readonly<Record<string, string>>;
  readonly subresources?: DefinitionVersion['subresources'];
}

function defined({ kind, shortName, properties, columns, subresources }: DefinitionOptions): Definition {
  const plural = `${kind.toLowerCase()}s`;
  const version: DefinitionVersion = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: fields(['spec'], { status: ANY, ...properties }) },
    subresources: { status: {}, ...subresources },
    additionalPrinterColumns: Object.entries(columns).map(
      ([name, jsonPath]): Column => ({ name, type: 'string', jsonPath }),
    ),
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: KIND.definition,
    metadata: { name: `${plural}.${DOMAIN}` },
    spec: {
      group: DOMAIN,
      scope: 'Namespaced',
      names: { kind, plural, shortNames: [shortName] },
      versions: [version],
    },
  };
}

export const DEFINITIONS: readonly Definition[] = [
  defined({
    kind: KIND.cluster,
    shortName: 'db',
    properties: {
      metadata: { type: 'object', properties: { name: { type: 'string', ...DNS_LABEL } } },
      spec: CLUSTER,
      status: {
        ...ANY,
        properties: {
          founders: NAMES,
          members: NAMES,
          leaving: NAMES,
          conditions: { type: 'array', items: ANY },
        },
      },
    },
    subresources: { scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.readyMembers' } },
    columns: {
      Ready: '.status.readyMembers',
      Size: '.spec.size',
      Version: '.status.version',
      State: '.status.conditions[0].reason',
      Message: '.status.conditions[0].message',
    },
  }),
  defined({
    kind: KIND.backup,
    shortName: 'dbb',
    properties: { spec: fields(['database'], { database: DATABASE }) },
    columns: {
      Database: '.spec.database',
      State: '.status.phase',
      Bytes: '.status.bytes',
      Message: '.status.message',
    },
  }),
  defined({
    kind: KIND.migration,
    shortName: 'dbm',
    properties: { spec: fields(['database', 'table', 'version', 'from'], { database: DATABASE, ...CHANGE }) },
    columns: {
      Table: '.spec.table',
      Version: '.spec.version',
      State: '.status.phase',
      Message: '.status.message',
    },
  }),
];
