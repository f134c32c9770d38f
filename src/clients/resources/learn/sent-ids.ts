/**
 * An example is often a copy of a real record, with its id. Many servers replace the record whose id a create
 * names, so the check does not fall back to the example's value in such a field.
 */
import type { ExampleRecord } from '../../../target/resource-description.ts';
import { requestLine } from '../../http/message.ts';
import { markFormat, textWithToken } from '../marks.ts';
import { fieldAt, withField } from '../paths.ts';
import { idRank } from './conventions.ts';
import { commonPrefix, leavesIn, segmentsIn } from './json-search.ts';
import type { Lab } from './lab.ts';

const KEY_PLACEHOLDERS = { text: '{key}', uuid: '{key.uuid}', integer: '{key.number}' } as const;

/** Whether a field of the given example may choose the record that a create writes. */
export function isSentId(lab: Lab, field: string): boolean {
  const { id, example } = lab.given;
  const isInPath = lab
    .steps('create', lab.given)
    .map(requestLine)
    .some(
      ({ method, template }) =>
        method === 'PUT' && /\{record\.([\w.-]+)[^/]*\/?$/.exec(template)?.[1] === field,
    );
  // `note.id` is the record's id if `note` wraps the whole example. `owner.id` is that of another record.
  const wrapper = commonPrefix(leavesIn(example).map(({ path }) => path.slice(0, -1)));
  const name = segmentsIn(field).slice(wrapper.length).join('.');
  return isInPath || field === id || name === id || idRank(name) === 1;
}

/** The given example, in which the ids among the `unmarked` fields, or all of them, differ by record. */
export function exampleWithOwnKeys(lab: Lab, unmarked: readonly string[], isForAll: boolean): ExampleRecord {
  let { example } = lab.given;
  for (const field of unmarked.filter((each) => isForAll || isSentId(lab, each))) {
    const value = fieldAt(example, field);
    const format = markFormat(value) ?? 'text';
    const isDigits = format === 'integer' && typeof value === 'string';
    let key: string = isDigits ? '{key.number|string}' : KEY_PLACEHOLDERS[format];
    // A text such as an e-mail address must keep its format.
    if (format === 'text' && !isSentId(lab, field)) key = textWithToken(String(value).toLowerCase(), key);
    example = withField(example, field, key) as ExampleRecord;
  }
  return example;
}
