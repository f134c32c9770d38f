/** Learns how to wait for a write that the server has only accepted, with the status 202. */
import type { Attempt } from '../../link.ts';
import type { Response, Step } from '../../protocol.ts';
import { nowMs, sleep } from '../../timers.ts';
import { collectionPath, idRank, taskPaths } from './conventions.ts';
import { dotted, type Leaf, leavesIn, linkedPath, ranked, withPart } from './json-search.ts';
import { extended, type Lab, lastResponse } from './lab.ts';

const TASK_MS_MAX = 10_000;
const POLL_MS = 100;
const STATE_FIELD = /status|state|phase|done|finished$|completed?$/i;
const SUCCEEDED = /^(succe\w+|completed?|done|finished|processed|ready|true)$/i;
const PENDING = /^(pending|(en)?queued|scheduled|waiting|started|running|processing|in.?progress|false)$/i;
const FAILED = /^(fail\w*|error\w*|cancel\w+|rejected)$/i;

interface TaskAddress {
  /** The path of the task's id or link in the write's response. */
  readonly from: string;
  readonly value: unknown;
  readonly request: string;
}

export interface AwaitedWrite {
  readonly steps: readonly Step[];
  /** The last look at the write's task, if that task has failed. */
  readonly failure?: Attempt;
}

/** Waits for the write's task, if it has one, and returns the steps that do so too. */
export async function awaitTask(lab: Lab, steps: readonly Step[], write: Attempt): Promise<AwaitedWrite> {
  const response = lastResponse(write);
  if (response?.status !== 202 || steps.some((step) => step.until !== undefined)) return { steps };
  for (const { from, value, request } of taskAddresses(lab, response)) {
    for (const deadlineMs = nowMs() + TASK_MS_MAX; nowMs() < deadlineMs; await sleep(POLL_MS)) {
      const poll = await lab.probe({ request }, { task: value });
      const states = statesIn(lab, lastResponse(poll));
      if (states.length === 0) break;
      if (states.some((each) => FAILED.test(String(each.value)))) return { steps, failure: poll };
      // An envelope may say `status: success` about the poll itself, so all states must agree.
      const ends = states.filter((each) => SUCCEEDED.test(String(each.value)));
      if (ends.length === 0 || states.some((each) => PENDING.test(String(each.value)))) continue;
      const until = { body: ends.reduce<unknown>((body, end) => withPart(body, end.path, end.value), {}) };
      return { steps: [...extended(steps, -1, { save: { task: from } }), { request, until }] };
    }
  }
  if (write.isUnpolled)
    lab.note(
      'a write returns 202, but no task to poll was found, so its outcome is unknown; ' +
        'add a step with "until" that waits for it, or "expect: 202" if the write is done at once',
    );
  return { steps };
}

function statesIn(lab: Lab, response: Response | undefined): Leaf[] {
  // The link may lead to the record itself, whose state is not that of a task.
  if (!response?.isSuccess || lab.isOurs(response.body)) return [];
  return leavesIn(response.body).filter(
    ({ path }) => path.length <= 2 && STATE_FIELD.test(String(path.at(-1))),
  );
}

function taskAddresses(lab: Lab, { headers = {}, body }: Response): TaskAddress[] {
  const fields = leavesIn(body).map(({ path, value }) => ({ from: dotted(path), value }));
  const inHeaders = ['operation-location', 'location', 'content-location'].map((name) => ({
    from: `header:${name}`,
    value: headers[name],
  }));
  const links = [...inHeaders, ...fields].filter(({ value }) => linkedPath(value) !== undefined);
  const rank = (from: string): number => (/task|job|operation/i.test(from) ? -1 : idRank(from));
  const ids = ranked(fields, ({ from }) => rank(from)).filter(({ from, value }) => from && value !== null);
  const requests = taskPaths(collectionPath(lab)).map((path) => `GET ${path}`);
  return [
    ...links.map((link) => ({ ...link, request: 'GET {task}' })),
    ...ids.slice(0, 2).flatMap((id) => requests.map((request) => ({ ...id, request }))),
  ];
}
