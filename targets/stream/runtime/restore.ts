/** Restores a job's state from its changelog topic. */
import type { Table } from '../../log/system.ts';
import { together } from './together.ts';
import { contentOf, KEY_COUNT, readStateKey } from './topics.ts';

export interface Restorer {
  tableOf(partition: number): Table;
  onKey(stage: number, key: string, stored: unknown): void;
  onKeyCount(partition: number, count: unknown): void;
  done(): void;
}

export function restoreState(partitions: readonly number[], restorer: Restorer): void {
  const { done, onKey, onKeyCount, tableOf } = restorer;
  const restore = (partition: number) => (restored: () => void) =>
    tableOf(partition).read((values) => {
      for (const [name, value] of values)
        if (name === KEY_COUNT) onKeyCount(partition, contentOf({ value }));
        else onKey(...readStateKey(name), contentOf({ value }));
      restored();
    });
  together(partitions.map(restore), done);
}
