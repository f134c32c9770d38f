/** For workloads whose last operations are judged more strictly, because the system has had a rest. */
import type { Workload } from '../../src/index.ts';

/** Operations whose value has this field set may only come after a pause of that length. */
export function restsBefore(field: string, restNs: number): NonNullable<Workload['isFair']> {
  return (ops) => {
    const first = ops.findIndex(({ value }) => (value as Record<string, unknown> | null)?.[field] === true);
    return first === -1 || ops[first]!.timeNs - (ops[first - 1]?.timeNs ?? 0) >= restNs;
  };
}
