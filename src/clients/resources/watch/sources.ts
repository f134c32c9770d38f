/** Where the existing records of a resource are, and who the client is among them. */
import type { ResourceDescription } from '../../../target/resource-description.ts';
import type { Step } from '../../protocol.ts';
import { placeholdersIn } from '../../template.ts';
import { operationSteps, resourcesNamedBy } from '../descriptions.ts';
import type { ResourceSession } from '../resource-session.ts';
import type { RecordSource } from './comparison.ts';

type Description = ResourceDescription<Step>;
type Example = Description['example'];

/** Whether the data refers to a parent, which the test creates, and which has no records yet. */
export function namesParent({ given }: ResourceSession, data: unknown): boolean {
  return placeholdersIn(data).some(({ name }) => resourcesNamedBy(name, given).length > 0);
}

/** A request fills the whole example, although a read sends none of it. */
export function exampleWithoutParents(resources: ResourceSession, description: Description): Example {
  return Object.fromEntries(
    Object.entries(description.example).filter(([, value]) => !namesParent(resources, value)),
  );
}

export function acceptedFields({ mayChange }: Description): readonly string[] {
  return typeof mayChange === 'object' ? mayChange : [];
}

/** The source of a description that leaves nothing to learn. Undefined if it has no list of its own. */
export function describedSource(
  resources: ResourceSession,
  resource: string,
  description: Description,
): RecordSource | undefined {
  const { id = 'id', views, listLimit = Infinity } = description;
  const list = operationSteps(resources.section.protocol, description, 'list');
  const read = operationSteps(resources.section.protocol, description, 'read');
  if (list.length === 0 || namesParent(resources, list)) return undefined;
  return {
    resource,
    example: exampleWithoutParents(resources, description),
    list,
    idPath: views?.list?.[id] || id,
    reads: read.length === 0 || namesParent(resources, read) ? [] : [read],
    wholeLength: listLimit,
    mayChange: acceptedFields(description),
  };
}
