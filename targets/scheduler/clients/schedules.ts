/**
 * Client for the `schedules` workload. Uses synthetic time zones whose UTC offset changes a few seconds from
 * now and changes back half a year later.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { RpcClient } from '../client/rpc-client.ts';
import type { Message } from '../messages.ts';
import type { QueryResult } from '../rules/queries.ts';
import type { ScheduleSpec } from '../state/records.ts';
import { DEFAULT_TENANT } from '../state/tables.ts';
import { completionOfValid } from './jobs.ts';

type Done = (completion: Completion) => void;

interface PlanValue {
  readonly id: string;
  readonly everyS: number | null;
  readonly shiftS: number;
}

const DAY_S = 86_400;
/** Seconds from now until the transition. */
const TRANSITION_S = 6;
/** A fixed-time job is set this close to the transition, so that its local time is repeated or skipped. */
const NEAR_S = 3;

export class SchedulesClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #rpc: RpcClient;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#rpc = new RpcClient(env, node);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    if (f === 'plan') this.#plan(value as PlanValue, done);
    else if (f === 'runs') this.#read(value as string, done);
    else done({ type: 'fail', error: 'not-supported' });
  }

  #plan(plan: PlanValue, done: Done): void {
    const atS = Math.floor(this.#env.now() / 1000);
    const { line, zone, firstS } = timesOf(plan, atS, String(this.#env.settings.zoneRules));
    const schedule: ScheduleSpec = {
      id: plan.id,
      tenant: DEFAULT_TENANT,
      task: 'work',
      input: '5',
      size: { cpu: 100, memory: 1, slots: 1 },
      priority: 0,
      attempts: 1,
      line,
      zone,
      fromS: atS,
      missed: 'all',
    };
    this.#rpc.command({ kind: 'plan', schedule }, (rejections) => {
      const completion = completionOfValid(rejections);
      done(completion.type === 'ok' ? { type: 'ok', value: { atS, firstS } } : completion);
    });
  }

  #read(schedule: string, done: Done): void {
    this.#rpc.query({ kind: 'runs', schedule }, (result) => {
      if (result?.kind !== 'runs') done({ type: 'fail', error: 'unavailable' });
      else if (result.dueS === 0) done({ type: 'fail', error: 'key-does-not-exist' });
      else done({ type: 'ok', value: runsOf(result) });
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#rpc.onMessage(from, message);
  }

  close(): void {
    this.#rpc.close();
  }
}

function timesOf({ everyS, shiftS }: PlanValue, atS: number, rules: string) {
  const transitionS = atS + TRANSITION_S;
  const zone = zoneOf(transitionS, shiftS, rules);
  if (everyS !== null)
    return { line: `*/${everyS} * * * * *`, zone, firstS: everyS * Math.floor(atS / everyS + 1) };
  // If the transition skips this time, the job runs at the transition.
  const localS = shiftS > 0 ? transitionS + NEAR_S : transitionS - NEAR_S;
  const time = new Date(localS * 1000);
  const line = `${time.getUTCSeconds()} ${time.getUTCMinutes()} ${time.getUTCHours()} * * *`;
  return { line, zone, firstS: shiftS > 0 ? transitionS : localS };
}

/** In POSIX TZ rules, offsets west of Greenwich are positive and days are zero-based. */
function zoneOf(transitionS: number, shiftS: number, rules: string): string {
  if (shiftS === 0) return 'UTC0';
  const year = new Date(transitionS * 1000).getUTCFullYear();
  const day = Math.floor((transitionS - Date.UTC(year, 0, 1) / 1000) / DAY_S);
  const time = new Date(transitionS * 1000).toISOString().slice(11, 19);
  const offset = `${shiftS > 0 ? '-' : ''}0:00:${Math.abs(shiftS)}`;
  return `AAA0BBB${offset},${dayRuleOf(new Date(transitionS * 1000), day, rules)}/${time},${(day + 180) % 365}/0`;
}

/** `day` is the date's zero-based day of the year. */
function dayRuleOf(date: Date, day: number, rules: string): string {
  const [month, dayOfMonth] = [date.getUTCMonth(), date.getUTCDate()];
  if (rules === 'weekday') return `M${month + 1}.${Math.ceil(dayOfMonth / 7)}.${date.getUTCDay()}`;
  // `Jn` numbers the days of a year without 29 February.
  const julian = 1 + (Date.UTC(2001, month, dayOfMonth) - Date.UTC(2001, 0, 1)) / 1000 / DAY_S;
  return rules === 'julian' && !(month === 1 && dayOfMonth === 29) ? `J${julian}` : `${day}`;
}

/** Returns the completed runs. The list is complete up to `untilS`, just before the first unfinished run. */
function runsOf({ dueS, runs }: Extract<QueryResult, { kind: 'runs' }>) {
  const isDone = (state: string) => state === 'done';
  const openS = runs.filter(({ state }) => !isDone(state)).map(({ atS }) => atS);
  const untilS = Math.min(dueS, ...openS) - 1;
  return { untilS, runs: runs.filter(({ state }) => isDone(state)).map(({ atS }) => atS) };
}
