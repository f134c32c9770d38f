/** The periods in which a node claimed to lead. */
import { parseRoleEvent } from '../log-event.ts';
import type { LogLine } from '../log-line.ts';
import type { NodeId } from '../node.ts';
import { NS_PER_MS } from '../time.ts';

/** A replica may claim to lead while it starts, and withdraw that claim once it has read whom it follows. */
const CLAIM_MS_MIN = 10;

/** The times are those at which the claim was first seen, and first no longer seen. */
export interface LeaderPeriod {
  readonly node: NodeId;
  readonly fromMs: number;
  /** The start of the previous successful poll. The node's role from then to `fromMs` is not known. */
  readonly earliestMs?: number;
  /** Null if the node still led at the end of the run. */
  readonly untilMs: number | null;
  /** The start of the last poll that saw the claim. The node's role from then to `untilMs` is not known. */
  readonly lastSeenMs?: number;
  /** The period ended because the server reported another role, and not because it stopped responding. */
  readonly isDemoted?: true;
  /** The server had stopped responding in its previous period, and has reported no other role since. */
  readonly isResumed?: true;
  /** Set if the nodes run several groups, each with its own leader. */
  readonly group?: string;
}

export interface RoleChange {
  readonly node: NodeId;
  readonly timeNs: number;
  readonly leads: boolean;
  /** False if the role is not known, because the server has stopped responding. */
  readonly isDemoted?: boolean;
  /** How long ago the last poll began that saw a previous role. */
  readonly unseenMs?: number | undefined;
  readonly group?: string;
}

/** Collects leaderships from changes of role. */
export class LeadershipLog {
  /** In the order of their starts. */
  readonly #periods: LeaderPeriod[] = [];
  /** The index of the open period, by group and node. */
  readonly #open = new Map<string, number>();
  /** The group and node of each server whose last known role is that of a leader. */
  readonly #undemoted = new Set<string>();

  add({ node, timeNs, leads, isDemoted, unseenMs, group = '' }: RoleChange): void {
    const key = JSON.stringify([group, node]);
    const [index, atMs] = [this.#open.get(key), timeNs / NS_PER_MS];
    if (isDemoted && !leads) this.#undemoted.delete(key);
    if (leads && index === undefined) {
      this.#open.set(key, this.#periods.length);
      this.#periods.push({
        node,
        fromMs: atMs,
        ...(unseenMs !== undefined && { earliestMs: atMs - unseenMs }),
        untilMs: null,
        ...(this.#undemoted.has(key) && { isResumed: true }),
        ...(group !== '' && { group }),
      });
    } else if (!leads && index !== undefined) {
      this.#periods[index] = {
        ...this.#periods[index]!,
        untilMs: atMs,
        ...(unseenMs !== undefined && { lastSeenMs: atMs - unseenMs }),
        ...(isDemoted && { isDemoted }),
      };
      this.#open.delete(key);
      if (isDemoted === false) this.#undemoted.add(key);
    }
  }

  /** Takes any line, and reads the role events of `Env` programs. */
  addLine({ node, timeNs, text }: LogLine): void {
    const event = parseRoleEvent(text);
    if (event !== undefined) this.add({ node, timeNs, leads: event.role === 'leader', group: event.group });
  }

  /** The leaderships up to the run's end. Later changes only tear the run down. */
  before(endMs: number): LeaderPeriod[] {
    return this.#periods
      .filter((period) => period.fromMs < endMs && !isWithdrawnAtOnce(period))
      .map((each) => {
        const { lastSeenMs: _, isDemoted: __, ...open } = each;
        return (each.untilMs ?? 0) >= endMs ? { ...open, untilMs: null } : each;
      });
  }
}

function isWithdrawnAtOnce({ fromMs, untilMs, isDemoted }: LeaderPeriod): boolean {
  return isDemoted === true && untilMs! - fromMs < CLAIM_MS_MIN;
}

/** The nodes that still led at the end of the run. */
export function lastLeaders(periods: readonly LeaderPeriod[] = []): NodeId[] {
  return periods.filter(({ untilMs }) => untilMs === null).map(({ node }) => node);
}

/** The leaderships that the role events in these lines show. */
export function loggedLeaderships(logs: readonly LogLine[]): LeaderPeriod[] {
  const log = new LeadershipLog();
  for (const line of logs) log.addLine(line);
  return log.before(Infinity);
}
