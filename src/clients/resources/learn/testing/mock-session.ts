/** Runs the check and the client of a run against a function that stands for the server. */
import * as v from 'valibot';
import { expect, vi } from 'vitest';
import { clientsProblem } from '../../../../catalog/client-problems.ts';
import { DESCRIPTIONS } from '../../../../catalog/client-schema.ts';
import { Link } from '../../../link.ts';
import { parseBody } from '../../../result.ts';
import { sectionsOf } from '../../../sections.ts';
import { Session } from '../../../session.ts';
import { fillData, fillFields, fillText } from '../../../template.ts';
import { learnResources } from '../learn.ts';

const PAUSE_MS_MAX = 5000;

/** A pause ends at once and advances the clock. A longer timer is a request's timeout, and never fires. */
export function skipPauses() {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  vi.stubGlobal('setTimeout', (resume, delayMs) => {
    if (delayMs > PAUSE_MS_MAX) return;
    nowMs += delayMs;
    queueMicrotask(resume);
  });
  return () => {
    clock.mockRestore();
    vi.unstubAllGlobals();
  };
}

const NODE = { id: 'n1', nodes: [], settings: {} };

function mockRequest(respond, step, variables) {
  const [method, path] = step.request.split(' ');
  const url = new URL(step.link ?? fillText(path, variables), 'http://app');
  if (!step.link)
    for (const each of Object.entries(fillFields(step.query, variables))) url.searchParams.set(...each);
  const headers = Object.fromEntries(
    Object.entries(fillFields(step.headers, variables)).map(([name, value]) => [name.toLowerCase(), value]),
  );
  const body = fillData(step.json, variables);
  const send = async () => {
    const [status, data, responseHeaders = {}] = respond({ method, url, headers, body });
    const text = JSON.stringify(data) ?? '';
    return { status, isSuccess: status < 300, headers: responseHeaders, text, body: parseBody(text) };
  };
  return { text: `${method} ${url.pathname}${url.search}`, isReadOnly: method === 'GET', send };
}

/** Validates the section as a target file's would be, and opens a session whose requests go to `respond`. */
export function mockSession(http, respond, options = {}) {
  const description = { http };
  v.parse(DESCRIPTIONS.resources, description);
  expect(clientsProblem({ resources: description }, { settings: [], ports: { '': [80] } })).toBeUndefined();
  const session = new Session(
    { workload: 'resources', description, sections: sectionsOf('resources', description) },
    options,
  );
  session.connect = async () => ({
    isOpen: true,
    close() {},
    request: (...all) => mockRequest(respond, ...all),
  });
  return session;
}

/** Checks the resources against the server. */
export async function checked(resources, respond, { guessed, skipsPages } = {}) {
  const session = mockSession({ resources, guessed }, respond);
  return learnResources(session, [new Link(session, NODE)], undefined, { skipsPages });
}

/** The client of a run with what a check has learned. It returns the completion of an operation. */
export function runClient(learned, respond) {
  const options = { resources: learned, opTimeoutMs: 2 * PAUSE_MS_MAX };
  const client = mockSession({ resources: learned }, respond, options).client(NODE);
  const [resource] = Object.keys(learned);
  const run = (f, key, value) => client.invoke({ f, key, value: { resource, ...value } });
  return Object.assign(run, { client });
}
