/** Checks a clause about a step fault against the hits of its record, and against what the programs sent. */
import type { FaultRecord } from '../../../src/index.ts';
import type { ConclusionInput } from '../../../src/rca/conclusion/conclusion.ts';
import { DURATION, isDuration } from './durations.ts';

type Run = Pick<ConclusionInput, 'history' | 'actions'>;

interface Hit {
  readonly node: string;
  readonly step: string;
  readonly isFromClient: boolean;
  readonly atMs: number;
  readonly keptBytes?: number;
  readonly othersEnded?: number;
}

const STEP = '"(?<step>.*?)…?"';
const PURPOSE = String.raw`(?: for "(?<call>[^"]*)"(?: \(op (?<index>\d+)\))?(?: on key (?<key>\S+))?)?`;
const SENT = `(?:(?<client>a client's)|(?<sender>\\S+)'s) ${STEP}(?: to (?<recipient>\\S+))?`;
const REQUEST = `${SENT}${PURPOSE}(?<recovery> after a reconnection)?`;
const WHEN = `(?:at [\\d.]+ s|at that moment|${DURATION} later)`;
const MESSAGE = `(?<reply>the reply to )?${REQUEST}`;
const OTHERS = String.raw`(?: \((?<others>\d+) other connections? ended too\))?`;
const KILL = `(?<victim>\\S+) was killed ${WHEN}, just`;
const FORMS: readonly (readonly [f: string, form: string])[] = [
  ['reset-step', `${MESSAGE} was lost in a connection reset ${WHEN}${OTHERS}`],
  ['close-step', `${MESSAGE} was lost when the connection was closed ${WHEN}${OTHERS}`],
  [
    'cut-step',
    `the connection was (?<ending>close|reset)d? ${WHEN}, (?<kept>\\d+) bytes? past the start of ${MESSAGE}`,
  ],
  ['hold-step', `${MESSAGE} was delayed by (?<lasted>${DURATION}) ${WHEN}`],
  ['pause-step', `a pause of (?<lasted>${DURATION}) stopped (?<victim>\\S+) ${WHEN}, during ${REQUEST}`],
  ['kill-step', `${KILL} (?<client>(?<reply>after it replied to)|before it received) ${STEP}${PURPOSE}`],
  ['kill-step', `${KILL} (?:(?<reply>after)|before) its ${STEP}${PURPOSE} was processed`],
];

export function stepHitsOf({ evidence }: FaultRecord): Hit[] {
  return [evidence?.firstHit ?? [], evidence?.laterHits ?? []].flat() as Hit[];
}

/** The hits of this fault of which the clause is true. */
export function hitsDescribedBy(clause: string, fault: FaultRecord, run: Run): Hit[] {
  const said = FORMS.filter(([f]) => f === fault.f)
    .map(([, form]) => new RegExp(`^${form}(?: \\(the first of (?<count>\\d+) times\\))?$`).exec(clause))
    .find((match) => match !== null)?.groups;
  if (said === undefined) return [];
  const arming = [...run.history].find(
    (op) => op.type === 'invoke' && op.f === fault.f && op.timeNs / 1e6 === fault.atMs,
  );
  const { at, durationMs, phase, ending } = Object(arming?.value);
  return stepHitsOf(fault).filter((hit, i) =>
    [
      hit.step.startsWith(said.step!),
      Boolean(hit.isFromClient) === (said.client !== undefined),
      [said.sender, said.recipient, said.victim].every((node = hit.node) => node === hit.node),
      fault.f === 'pause-step' || (at === 'reply') === (said.reply !== undefined),
      !said.lasted || isDuration(said.lasted, Math.min(durationMs, fault.untilMs! - hit.atMs)),
      !said.recovery || phase === 'recovery',
      !said.kept || (Number(said.kept) === hit.keptBytes && said.ending === ending),
      Number(said.others ?? 0) === (hit.othersEnded ?? 0),
      !said.count || (i === 0 && Number(said.count) === fault.effectCount),
      said.call === undefined || isCausedBy(said, hit, run),
    ].every(Boolean),
  );
}

/** Whether the operation caused the latest request of a connection that carried data at the hit. */
function isCausedBy(
  { call, index, key }: Record<string, string | undefined>,
  hit: Hit,
  { history, actions = [] }: Run,
): boolean {
  const sends = actions.flatMap((each) =>
    each.kind === 'send' && each.timeNs / 1e6 <= hit.atMs ? each : [],
  );
  return sends
    .filter(({ timeNs }) => timeNs / 1e6 === hit.atMs)
    .flatMap((sent) => {
      const request = sends.findLast(
        ({ connection, isOpener }) => isOpener && connection === sent.connection,
      );
      return [sent.operation ?? [], request?.operation ?? []].flat();
    })
    .some((op) => {
      const value = index === undefined ? (history.valueAt(op) ?? null) : null;
      const argument = value === null ? '' : ` ${JSON.stringify(value).replaceAll('"', '')}`;
      const isSame = call === history.fAt(op) + argument && key === history.keyAt(op)?.toString();
      return isSame && Number(index ?? op) === op;
    });
}
