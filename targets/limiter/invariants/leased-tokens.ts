/** A gate spends or returns each leased token once, spends it if it can, and leases as demand requires. */
import { hashString } from '../../../src/index.ts';
import { after, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Report } from '../budget/leases.ts';
import { COLD_RATIO, COUNTERS, SMOOTHING_FACTOR, TICKS_AHEAD } from '../gate/leased-tokens.ts';
import type { Limit } from '../limits.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';
import type { Claim } from '../requests.ts';
import { configOf, TICK_MS } from '../settings.ts';
import { isSameLimit } from './reference-budgets.ts';

interface Account {
  limit: Limit;
  /** Leased and not yet reported, and how many of those are spent. */
  held: number;
  spent: number;
  wanted: number;
  demand: number;
  mean: number;
}

export function watchLeasedTokens(node: LimiterNode, check: Check): ProcessMonitor<Message> {
  const { env, gate } = node.inspect();
  const { tokens } = gate.inspect();
  const { leaseMs, hotPerS } = configOf(env);
  const hotPermits = (hotPerS * TICK_MS) / 1000;
  const accounts = new Map<string, Account>();
  const coldDemand = new Map<number, number>();
  let inFlight: { readonly report: Report; readonly sentMs: number } | null = null;
  let session: number | null = null;
  let untilMs = Number.NEGATIVE_INFINITY;
  let [isLow, hasCoordinator, isUnsent] = [false, false, false];

  function demand({ key, limit }: Claim, cost: number): void {
    const account = accounts.get(key);
    if (account !== undefined) {
      account.demand += cost;
      if (!isSameLimit(account.limit, limit)) [account.limit, account.spent] = [limit, account.held];
      return;
    }
    const counter = (hashString(key) >>> 0) % COUNTERS;
    const total = (coldDemand.get(counter) ?? 0) + cost;
    coldDemand.set(counter, total);
    if (total < hotPermits) return;
    accounts.set(key, { limit, held: 0, spent: 0, wanted: TICKS_AHEAD * total, demand: total, mean: total });
    isLow = true;
  }

  after(tokens, 'spend', (isSpent, { claims, cost }, nowMs) => {
    for (const claim of claims) demand(claim, cost);
    const charged = claims.map(({ key }) => accounts.get(key));
    const isCovered = nowMs < untilMs && charged.every((each) => each && each.held - each.spent >= cost);
    check(isSpent === isCovered, 'a request is granted locally if and only if valid tokens cover it');
    for (const account of isCovered ? charged : []) {
      account!.spent += cost;
      isLow ||= account!.held - account!.spent < account!.wanted / 2;
    }
  });

  after(tokens, 'tick', () => {
    coldDemand.clear();
    isLow = accounts.size > 0;
    for (const account of accounts.values()) {
      account.mean += SMOOTHING_FACTOR * (account.demand - account.mean);
      account.demand = 0;
      account.wanted = account.mean >= COLD_RATIO * hotPermits ? Math.ceil(TICKS_AHEAD * account.mean) : 0;
    }
  });

  after(tokens, 'report', (report, nowMs) => {
    if (nowMs >= Math.max(untilMs, inFlight === null ? 0 : inFlight.sentMs + leaseMs)) {
      [session, inFlight] = [null, null];
      for (const account of accounts.values()) [account.held, account.spent] = [0, 0];
    }
    check(
      (report !== null) === (inFlight === null && accounts.size > 0),
      'hot keys need one report in flight',
    );
    if (report === null) return;
    session ??= report.number;
    check(report.session === session, 'a session lasts as long as its lease');
    [inFlight, isLow, isUnsent] = [{ report, sentMs: nowMs }, false, hasCoordinator];
    const uses = new Map(report.uses.map((use) => [use.key, use]));
    for (const [key, account] of accounts) {
      const { held, spent, wanted } = account;
      const returned = Math.max(0, held - spent - wanted);
      const use = uses.get(key);
      const isLevel = spent === 0 && held === wanted;
      const isExact = isLevel
        ? use === undefined
        : use?.spent === spent && use.returned === returned && use.wanted === wanted;
      check(isExact, () => `${key} has ${JSON.stringify(account)}, but reports ${JSON.stringify(use)}`);
      [account.held, account.spent] = [held - spent - returned, 0];
      if (isLevel && wanted === 0) accounts.delete(key);
    }
    check(tokens.status.hotKeys === accounts.size, 'a key is hot for as long as it has demand or tokens');
  });

  after(gate, 'follow', (_, coordinator) => {
    hasCoordinator ||= coordinator !== '';
  });

  return {
    onMessage(_, message) {
      if (message.kind !== 'grant' || message.grant.number !== inFlight?.report.number) return;
      for (const [i, { key }] of inFlight.report.uses.entries()) {
        const account = accounts.get(key);
        if (account !== undefined) account.held += message.grant.granted[i]!;
      }
      untilMs = inFlight.sentMs + leaseMs;
      inFlight = null;
    },
    onSend(_, { kind }) {
      if (kind === 'report') isUnsent = false;
    },
    afterTurn() {
      check(!isUnsent, 'a report was not sent');
      const isDue = isLow && inFlight === null;
      check(
        tokens.isReportDue === isDue && !(isDue && hasCoordinator),
        'a report is due when tokens run low',
      );
    },
  };
}
