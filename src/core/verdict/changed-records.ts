/** The records of the user that have changed during a command. See docs/reference/safety.md. */

/** A run stores this, so it has none of the record's values but the id. */
export interface ChangedRecord {
  readonly resource: string;
  readonly id: string;
  /** Absent if the record is gone. */
  readonly fields?: readonly string[];
}

const NAMED_MAX = 5;

export function changeText({ resource, id, fields }: ChangedRecord): string {
  const change = fields === undefined ? 'is gone' : `has changed in ${fields.join(', ')}`;
  return `the record ${id} of ${resource} ${change}`;
}

export function changesText(records: readonly ChangedRecord[]): string {
  const more = records.length > NAMED_MAX ? [`and ${records.length - NAMED_MAX} more`] : [];
  return [...records.slice(0, NAMED_MAX).map(changeText), ...more].join('; ');
}

export function harmText(records: readonly ChangedRecord[]): string {
  return `records that existed before the test have changed: ${changesText(records)}`;
}
