/** Compares the logs of runs by template: a line with its numbers, addresses and identifiers masked. */
import type { LogLine } from '../core/cluster.ts';

/** A line that stands for all lines of its node with the same template. */
export interface LogGroup extends LogLine {
  readonly count: number;
}

/** A template that occurs more often in a run is routine, such as a line for each request or health check. */
const RARE_MAX = 3;

export function templateOf(text: string): string {
  return text.replace(/\b[0-9a-f]{6,}\b|\w*\d\w*/gi, '#').replace(/#(?:\W*#)+/g, '#');
}

export function templatesOf(logs: readonly LogLine[]): Set<string> {
  return new Set(logs.map(({ text }) => templateOf(text)));
}

export interface ComparedLogs {
  /** The templates of each other failing run, and of each passing one. */
  readonly failing: readonly ReadonlySet<string>[];
  readonly passing: readonly ReadonlySet<string>[];
}

/**
 * The lines that no passing run has, and at least half of the failing runs do. Without a passing run to
 * compare with, the rare lines.
 */
export function distinctiveLines(logs: readonly LogLine[], { failing, passing }: ComparedLogs): LogGroup[] {
  const groups = new Map<string, { first: LogLine; template: string; count: number }>();
  for (const line of logs) {
    const template = templateOf(line.text);
    const key = `${line.node} ${template}`;
    const group = groups.get(key) ?? { first: line, template, count: 0 };
    group.count++;
    groups.set(key, group);
  }
  const isDistinctive = (template: string, count: number) => {
    if (passing.length === 0) return count <= RARE_MAX;
    const runs = 1 + failing.filter((each) => each.has(template)).length;
    return 2 * runs >= 1 + failing.length && !passing.some((each) => each.has(template));
  };
  return [...groups.values()]
    .filter(({ template, count }) => isDistinctive(template, count))
    .map(({ first, count }) => ({ ...first, count }));
}
