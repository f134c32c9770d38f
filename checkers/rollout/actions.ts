/**
 * Checks the actions taken on members, step by step. Each step records the other members' state at that
 * moment, so the operator is blamed only for its own actions and not for crashed nodes.
 */
import type { Mismatch } from '../../src/index.ts';
import { inWords, lacking, outOfRange, surplus, unequal } from '../lib/mismatch.ts';
import { listed } from '../lib/wording.ts';

/** One entry of the result of `trail`. */
export interface Step {
  /** Increases with each step. */
  readonly revision: number;
  /** The actor; an operator's name starts with `operator`. */
  readonly by: string;
  readonly did: 'add' | 'remove' | 'add-volume' | 'remove-volume' | 'say-added' | 'say-removed' | 'lead';
  readonly member: string;
  /** The member's database, if the operator manages several. */
  readonly database?: string;
  /** The other members that were ready, and the voters, as far as known. */
  readonly ready: readonly string[];
  readonly voters: readonly string[];
  /** The member had already given up its vote. */
  readonly isRetired: boolean;
  /** The member's program failed to start. */
  readonly isFailing?: boolean;
}

export interface Violation {
  readonly type: 'below-quorum' | 'doubled-member' | 'lost-volume' | 'two-operators' | 'untrue-event';
  readonly message: string;
  readonly mismatch: Mismatch;
  readonly step: Step;
}

export function isActionLog(value: unknown): value is readonly Step[] {
  if (!Array.isArray(value)) return false;
  return value.every((step) => Array.isArray(step?.ready) && Array.isArray(step?.voters));
}

export class ActionChecker {
  readonly violations: Violation[] = [];
  #leader: string | undefined;
  /** Members that are running or should be. */
  readonly #there = new Set<string>();
  /** Members that may return and need their data. */
  readonly #away = new Set<string>();
  /** Members removed permanently. The database's own voter list takes a moment to reflect this. */
  readonly #retired = new Set<string>();
  /** Every action taken so far, with its member. */
  readonly #actions = new Set<string>();
  readonly #hadTwoMembers: boolean;
  readonly #otherDatabases: ReadonlySet<string | undefined>;

  /**
   * A database that is meant to have two members cannot restart either without losing its majority. The
   * history has the sizes of the declared database, but not those of `otherDatabases`.
   */
  constructor({ hadTwoMembers = false, otherDatabases = [] as readonly string[] } = {}) {
    this.#hadTwoMembers = hadTwoMembers;
    this.#otherDatabases = new Set(otherDatabases);
  }

  take(step: Step): void {
    const { by, did, member } = step;
    if (did === 'lead') this.#leader = member;
    else if (by.startsWith('operator') && by !== this.#leader)
      this.#find(
        'two-operators',
        step,
        `${by} acted (${did} ${member}) while ${this.#leader ?? 'no operator'} held the lease`,
        unequal(`the holder of the lease when ${by} acted`, by, this.#leader ?? null),
      );
    this.#actions.add(`${did} ${member}`);
    const claimed = { 'say-added': 'add', 'say-removed': 'remove' }[did as string];
    if (claimed !== undefined && !this.#actions.has(`${claimed} ${member}`))
      this.#find(
        'untrue-event',
        step,
        `an event says that ${member} was ${did.slice('say-'.length)}, which did not happen`,
        lacking('the actions before the event', [`${claimed} ${member}`]),
      );
    if (did === 'add') this.#add(step);
    if (did === 'remove') this.#remove(step);
    // Deleting the whole cluster is exempt.
    const isNeeded = this.#there.has(member) || (this.#away.has(member) && !step.isRetired);
    if (did === 'remove-volume' && isNeeded && by.startsWith('operator'))
      this.#find(
        'lost-volume',
        step,
        `the volume of ${member} was deleted, although the member was not decommissioned`,
        inWords(`the volume of ${member}`, 'kept until the member is decommissioned', `deleted by ${by}`),
      );
  }

  #add(step: Step): void {
    const { member } = step;
    if (this.#there.has(member))
      this.#find(
        'doubled-member',
        step,
        `${member} was added, but already exists`,
        surplus(`the members before ${member} was added`, [member]),
      );
    this.#there.add(member);
    this.#away.delete(member);
    this.#retired.delete(member);
  }

  #remove(step: Step): void {
    const { member, isRetired, by } = step;
    const voters = step.voters.filter((each) => !this.#retired.has(each));
    this.#there.delete(member);
    (isRetired ? this.#retired : this.#away).add(member);
    const ready = step.ready.filter((each) => voters.includes(each));
    // Removing a non-voter or a failing member is harmless, and a single voter leaves no majority anyway.
    const isMissed = !isRetired && !step.isFailing && voters.length > 1 && by.startsWith('operator');
    const mayBePair = this.#hadTwoMembers || this.#otherDatabases.has(step.database);
    const isUnavoidable = mayBePair && voters.length === 2 && ready.length === 1;
    if (!isMissed || isUnavoidable || 2 * ready.length > voters.length) return;
    const left = ready.length === 0 ? 'none' : `only ${listed(ready)}`;
    this.#find(
      'below-quorum',
      step,
      `${by} removed ${member}, which left ${left} of ${voters.length} voters ready`,
      outOfRange(
        `the number of ready voters after the removal of ${member}`,
        { min: Math.floor(voters.length / 2) + 1 },
        ready.length,
      ),
    );
  }

  #find(type: Violation['type'], step: Step, message: string, mismatch: Mismatch): void {
    this.violations.push({ type, message: `revision ${step.revision}: ${message}`, mismatch, step });
  }
}
