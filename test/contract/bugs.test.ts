/**
 * A planted bug is caught by the checker that it names, with a failure that replays and disappears without
 * the bug. This file replays the stored plans of some bugs, and bugs.nightly.test.ts catches every bug.
 */
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { expectTrueConclusion } from '../../reports/testing/conclusion/true-conclusion.ts';
import { Catalog } from '../../src/catalog.ts';
import { nodesOfScenario } from '../../src/core/scenario.ts';
import { conclusionOf } from '../../src/rca/conclusion/conclusion.ts';
import { verify } from '../../src/run/verify.ts';
import { run } from '../../src/run.ts';
import { readReproduction } from '../../src/store/reproduction-file.ts';
import { KNOWN_FAILURES, planFileOf, planNameOf } from '../../tools/plans/known-failures.ts';
import { checkerOf } from '../../tools/plans/stored-plan.ts';
import { EXHAUSTIVE, scaled } from '../tiers.ts';

const STALE = 'the stored plan is missing or stale; if behaviour changed on purpose, run "npm run plans"';

/** Raw JSON, a bare version vector, or a value that a message failed to format. */
const UNREADABLE = /\{"|\[\d+(,\d+)+\]|\[object|undefined|NaN/;

const catalog = new Catalog();

it('every target has a stored plan for one of its bugs', () => {
  const covered = KNOWN_FAILURES.filter(({ invariant }) => invariant === undefined).map(
    ({ target }) => target,
  );
  expect(new Set(covered)).toEqual(new Set(catalog.names('target')));
});

/** These plans are the longest, and their targets have others. */
const LEFT_TO_NIGHTLY = scaled(['operator.lease-by-wall-clock.json', 'kv.dot-reuse.unique-dots.json'], []);
const replayed = KNOWN_FAILURES.filter((known) => !LEFT_TO_NIGHTLY.includes(planNameOf(known)));

it.each(replayed.map((known) => [planNameOf(known), known] as const))(
  'the plan %s fails with its bug, and passes without it',
  async (_, known) => {
    expect(existsSync(planFileOf(known)), STALE).toBe(true);
    const { scenario, plan, failure } = readReproduction(planFileOf(known));
    expect(scenario, STALE).toMatchObject({ target: known.target, bug: known.bug });
    const request = { scenario, plan, catalog };
    const [logs, messages] = [[], []];
    const recorder = { dir: '', op() {}, log: (line) => logs.push(line) };
    const outcome = await run({ ...request, recorder, observers: { onSend: (sent) => messages.push(sent) } });
    const anomalies = outcome.results.flatMap(({ checker, anomalies }) =>
      anomalies.map((each) => ({ ...each, checker })),
    );
    const expected = { checker: await checkerOf(known), type: known.invariant ?? failure.type };
    expect(anomalies, STALE).toContainEqual(expect.objectContaining(expected));
    for (const { message } of anomalies) expect(message).toMatch(/\w+ \w+ \w+/);
    for (const { checker, message } of anomalies)
      if (checker === 'invariants') expect(message).not.toMatch(UNREADABLE);
    for (const anomaly of new Map(anomalies.map((each) => [each.type, each])).values()) {
      const input = { ...outcome, logs, messages, anomaly, nodes: nodesOfScenario(scenario) };
      expectTrueConclusion(conclusionOf(input), input);
    }
    // The first plan of each target also shows that its failure replays.
    if (EXHAUSTIVE || known === replayed.find(({ target }) => target === known.target))
      expect(await verify(outcome, request)).toMatchObject({ same: true });
    const { valid, reasons } = await run({ scenario: { ...scenario, bug: null }, plan, catalog });
    expect(valid, `${reasons.join('; ')}: the target is wrong without the bug, or ${STALE}`).not.toBe(false);
  },
);
