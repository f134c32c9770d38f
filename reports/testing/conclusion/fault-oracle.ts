/** Checks a clause about a fault against the fault's record, and against the operation that injected it. */
import { CLIENTS, type FaultRecord } from '../../../src/index.ts';
import type { ConclusionInput } from '../../../src/rca/conclusion/conclusion.ts';
import { DURATION, isDuration } from './durations.ts';
import { hitsDescribedBy, stepHitsOf } from './step-fault-oracle.ts';

/** The words that only a fault of this nemesis may be described with. */
const WORDS: Readonly<Record<string, RegExp>> = {
  api: /Kubernetes API/,
  clock: /clocks? .*(jump|run)/,
  cpu: /throttled/,
  'crash-point': /killed|lost power/,
  disconnect: /disconnected/,
  'disk-corrupt': /corrupted disk/,
  'disk-error': /EIO/,
  'disk-full': / full /,
  'disk-slow': /stalled/,
  dns: /DNS/,
  drop: /silently dropped/,
  kill: /(was|were) killed/,
  'lost-disk': /wiped/,
  membership: /leave the cluster|wiped/,
  memory: /memory limit/,
  packet: /network added/,
  partition: /partition (cut|blocked)/,
  pause: /paused/,
  'pod-delete': /pods? .*deleted/,
  'pod-evict': /pods? .*evicted/,
  pods: /^pods/,
  power: /lost power/,
  proxy: /proxy outage/,
  reset: /were reset/,
  restart: /shut down/,
  rollout: /a rollout/,
  upgrade: /upgrade|rollback/,
  watch: /watch events/,
};

function nodesIn(text: string, nodes: readonly string[]): readonly string[] {
  if (/all \w+ nodes/.test(text)) return nodes;
  const words = text.replace('the clients', CLIENTS).split(/[ ,']/);
  return [...nodes, CLIENTS].filter((node) => words.includes(node));
}

/** Every link that the clause names is affected, and a one-way partition leaves the way back open. */
function hasLinks(clause: string, links: readonly string[][], nodes: readonly string[]): boolean {
  const has = (from: string, to: string): boolean => links.some(([a, b]) => a === from && b === to);
  const both = /cut (.*) off from (.*)/.exec(clause) ?? /between (.*) and (.*)/.exec(clause);
  const claims = both ? [both] : [...clause.matchAll(/from (.*?) to (.*?)(?= from |$)/g)];
  const count = Number(/on (\d+) links/.exec(clause)?.[1] ?? links.length);
  const side = (own: string, other: string): readonly string[] =>
    own.includes('the other nodes')
      ? nodes.filter((node) => !nodesIn(other, nodes).includes(node))
      : nodesIn(own, nodes);
  const pairs = claims.flatMap(([, a, b]) =>
    side(a!, b!).flatMap((from) => side(b!, a!).map((to) => [from, to] as const)),
  );
  const isBackTrue = (isAffected: boolean): boolean =>
    both || clause.includes('and back') ? isAffected : !(clause.includes('one-way') && isAffected);
  return count === links.length && pairs.every(([from, to]) => has(from, to) && isBackTrue(has(to, from)));
}

export function describesFault(clause: string, fault: FaultRecord, run: ConclusionInput): boolean {
  if (stepHitsOf(fault).length > 0) return hitsDescribedBy(clause, fault, run).length > 0;
  const { history, nodes, logs } = run;
  const { nemesis, f, evidence, atMs, untilMs, effectCount } = fault;
  const injections = [...history].filter(
    (op) => op.type === 'invoke' && op.f === f && op.timeNs / 1e6 === atMs,
  );
  const value =
    injections.map((op) => Object(op.value)).find((each) => `${each.nodes}` === `${fault.nodes}`) ?? {};
  const named = nodesIn(clause, nodes);
  const affected = (effectCount > 0 && (evidence.killed ?? evidence.cut ?? evidence.paused)) || fault.nodes;
  const ifSaid = (pattern: string, holds: (...groups: string[]) => boolean): boolean => {
    const match = new RegExp(pattern).exec(clause);
    return match === null || holds(...match.slice(1));
  };
  return [
    clause.startsWith(`the fault "${f}" was injected`) || WORDS[nemesis]?.test(clause),
    clause.includes('no effect') ===
      (effectCount === 0 && !fault.isNegligible && !(untilMs === null && evidence.links)),
    value.links
      ? hasLinks(clause, value.links, nodes)
      : named.every((node) => (affected as string[]).includes(node)),
    ifSaid(`(?:for|reset after) (${DURATION})`, (text) => isDuration(text, untilMs! - atMs)),
    ifSaid(`jumped (${DURATION}) (ahead|back)`, (text, way) =>
      isDuration(text, way === 'ahead' ? value.offsetMs : -value.offsetMs),
    ),
    ifSaid(`forth by (${DURATION})`, (text) => isDuration(text, Math.abs(value.offsetMs))),
    ifSaid(
      'run ([\\d.]+)% (fast|slow)',
      (size, way) => Number(size) / (way === 'fast' ? 100 : -100) === value.ratio,
    ),
    ifSaid(`(${DURATION}) of (delay|jitter)`, (text, what) => isDuration(text, value.shape[`${what}Ms`])),
    ifSaid(`up to (${DURATION})`, (text) => isDuration(text, value.stallMs)),
    ifSaid('(\\d+) bytes?', (bytes) => Number(bytes) === evidence.unsyncedBytesLost),
    ifSaid('accepted and (?:left )?(close|reset|silent)', (mode) => mode === value.mode),
    ifSaid('and restarted', () => named.every((node) => [evidence.started].flat().includes(node))),
    ifSaid('the leader (\\w+)', (leader) => {
      const roles = logs.filter(
        ({ node, text, timeNs }) =>
          node === leader &&
          text.startsWith('became-') &&
          timeNs / 1e6 < (evidence.crashed ? untilMs! : atMs),
      );
      return roles.at(-1)?.text.startsWith('became-leader') === true;
    }),
  ].every(Boolean);
}
