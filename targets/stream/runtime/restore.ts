/** Restores a job's state from its changelog topic. */
import type { Table } from '../../log/system.ts';
import { contentOf, readStateKey } from './topics.ts';

export interface Restorer {
  tableOf(partition: number): Table;
  onKey(stage: number, key: string, stored: unknown): void;
  done(): void;
}

export function restoreState(partitions: readonly number[], { done, onKey, tableOf }: Restorer): void {
  let left = partitions.length;
  if (left === 0) done();
  for (const partition of partitions)
    tableOf(partition).read((values) => {
      for (const [name, value] of values) onKey(...readStateKey(name), contentOf({ value }));
      if (--left === 0) done();
    });
}
