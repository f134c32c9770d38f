/** Learned resources as YAML that can be pasted into a target. */
import { isDeepStrictEqual } from 'node:util';
import type { LearnedResources } from '../target/resource-description.ts';

/** The number of lines up to which the terminal shows more than one resource. */
const SHOWN_LINES_MAX = 24;
const LIST_LIMIT_COMMENT = ' how far faultline trusts a list to be whole; not a setting of your server';

/** The field `resources`, with one line for each field of a resource. */
export async function resourcesYaml(resources: Readonly<Record<string, unknown>>): Promise<string> {
  const { Document, isPair, isScalar, visit } = await import('yaml');
  const document = new Document({ resources }, { aliasDuplicateObjects: false });
  visit(document, {
    Collection(_, node, ancestors) {
      node.flow = ancestors.filter(isPair).length > 2;
    },
  });
  for (const name of Object.keys(resources)) {
    const limit = document.getIn(['resources', name, 'listLimit'], true);
    if (isScalar(limit)) limit.comment = LIST_LIMIT_COMMENT;
  }
  return document.toString({ lineWidth: 0, singleQuote: true });
}

/** The lines that show the resources to which the check has added something, as far as they fit. */
export async function learnedLines(learned: LearnedResources, given: LearnedResources): Promise<string[]> {
  const added = Object.entries(learned).filter(([name, each]) => !isDeepStrictEqual(each, given[name]));
  if (added.length === 0) return [];
  let lineCount = 0;
  const shown = added.filter(([, resource], i) => {
    lineCount += 1 + Object.keys(resource).length;
    return i === 0 || lineCount <= SHOWN_LINES_MAX;
  });
  const left = added.length - shown.length;
  return [
    '# Learned by trying requests. To override a line, paste the resource into the target.',
    ...(await resourcesYaml(Object.fromEntries(shown))).trimEnd().split('\n'),
    ...(left > 0 ? [`  # ${left} more: see resources.yaml in the directory of a run`] : []),
  ];
}
