/** Shows where in the target the user can describe an operation that the check could not learn. */
import type { ResourceOperation } from '../descriptions.ts';
import { itemPath, writeIndex } from './item-writes.ts';
import type { Lab } from './lab.ts';

type OptionalOperation = Exclude<ResourceOperation, 'create'>;

/** A longer example would bury the operation. */
const EXAMPLE_CHARS_MAX = 60;

/** The YAML is in flow style, because a warning has one line. */
export function operationAdvice(lab: Lab, operation: OptionalOperation): string {
  const example = flowYaml(lab.given.example);
  const fields = [
    `example: ${example.length > EXAMPLE_CHARS_MAX ? '{ ... }' : example}`,
    `${operation}: ${flowYaml(sampleStep(lab, operation))}`,
  ];
  const yaml = `resources: { ${flowYaml(lab.name)}: { ${fields.join(', ')} } }`;
  const body = operation === 'update' ? ' (with {changes}, or {record} only if it needs all fields)' : '';
  return `add your server's request to what the resource already has${body}, as in: ${yaml}`;
}

function sampleStep(lab: Lab, operation: OptionalOperation): unknown {
  const updates = lab.steps('update');
  // The check adds the update's body and If-Match to a bare request.
  if (operation === 'conditionalUpdate') return updates[writeIndex(updates)]?.request;
  const { sql, graphql } = lab.steps('create')[0] ?? {};
  if (sql !== undefined) return 'STATEMENT';
  if (graphql !== undefined) return { graphql: 'QUERY' };
  const collection = lab.name.startsWith('/') ? lab.name.split('?')[0]! : '/PATH';
  const item = itemPath(lab) ?? `${collection.replace(/\/$/, '')}/{id}`;
  return {
    read: `GET ${item}`,
    update: { request: `PATCH ${item}`, json: '{changes}' },
    delete: `DELETE ${item}`,
    list: `GET ${collection}`,
  }[operation];
}

/** JSON with fewer quotes. Clients do not load the YAML library. */
function flowYaml(value: unknown): string {
  if (typeof value === 'string' && /^(?!(true|false|null)$)[a-z/][\w/-]*$/i.test(value)) return value;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, each]) => `${flowYaml(name)}: ${flowYaml(each)}`);
  return `{ ${fields.join(', ')} }`;
}
