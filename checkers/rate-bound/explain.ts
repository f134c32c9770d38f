/** Explains rate limiter violations. */

import type { Anomaly, History } from '../../src/index.ts';
import { describeOp, keyPrefix } from '../lib/describe-op.ts';
import { inWords, outOfRange } from '../lib/mismatch.ts';
import { counted, msOf } from '../lib/wording.ts';
import { boundText, type Limiter } from './bound.ts';
import type { OverGrant } from './over-grants.ts';
import type { WrongDenial } from './wrong-denials.ts';

/** Permits and bounds need not be integers. */
function amount(number: number): string {
  return String(Math.round(number * 1000) / 1000);
}

/** The allowance with as few decimals as keep it accurate to 2% and below the amount granted. */
function allowanceText(allowed: number, granted: number): string {
  const candidates = [1, 2].map((decimals) => Number(allowed.toFixed(decimals)));
  return amount(
    candidates.find((each) => each < granted && Math.abs(each - allowed) <= 0.02 * allowed) ?? allowed,
  );
}

function secondsText(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}

export function explainOverGrant({ requests, bound }: Limiter, found: OverGrant): Anomaly {
  const { granted, allowed, fromNs, toNs } = found;
  const ops = found.requests.map((i) => requests.invoke[i]!);
  const spanMs = (toNs - fromNs) / 1e6;
  // Rounding up keeps "within" true.
  const span = `${spanMs < 50 ? amount(spanMs) : Math.ceil(spanMs)} ms`;
  const prefix = keyPrefix(requests.key);
  const permits = counted(Number(amount(granted)), 'permit');
  return {
    type: 'over-granted',
    message:
      `${prefix}${permits} ${granted === 1 ? 'was' : 'were'} granted within ${span}, from ${secondsText(fromNs)} to ` +
      `${secondsText(toNs)}, and the bound of ${boundText(bound)} allows ${allowanceText(allowed, granted)}`,
    mismatch: outOfRange(
      `the number of permits granted within ${span}`,
      { max: Number(allowanceText(allowed, granted)) },
      Number(amount(granted)),
    ),
    steps: [
      `${counted(ops.length, 'request')} began and ended within these ${span}, and received ${permits} in total.`,
      bound.kind === 'bucket'
        ? `A full bucket holds ${counted(bound.burst, 'token')} and refills at ${bound.ratePerS} per second: ${amount(allowed)}.`
        : `No span shorter than ${bound.windowMs} ms may have more than ${bound.limit}: ${amount(allowed)} with the tolerance.`,
    ],
    ops,
    ...(requests.key === undefined ? {} : { key: requests.key }),
    detail: { granted, allowed, fromMs: msOf(fromNs), toMs: msOf(toNs), requests: ops.length },
  };
}

export function explainDenial(history: History, { requests, bound }: Limiter, found: WrongDenial): Anomaly {
  const { request, left } = found;
  const index = requests.invoke[request]!;
  const wanted = amount(requests.asked[request]!);
  const got = requests.granted[request] === 0 ? 'none' : `only ${amount(requests.granted[request]!)}`;
  return {
    type: 'wrongly-denied',
    message:
      `${keyPrefix(requests.key)}${describeOp(history, index)} asked for ${wanted} and got ${got}, ` +
      `although at least ${amount(left)} remained`,
    mismatch: inWords(
      `the permits granted to ${describeOp(history, index)}`,
      `${wanted}, as at least ${amount(left)} remained`,
      amount(requests.granted[request]!),
    ),
    steps: [
      'Assume that every recent or concurrent request was granted as much as it can have been.',
      `Even then, the bound of ${boundText(bound)} leaves ${amount(left)} throughout this request.`,
    ],
    ops: [index],
    ...(requests.key === undefined ? {} : { key: requests.key }),
    detail: { asked: requests.asked[request], granted: requests.granted[request], left },
  };
}

export function explainExcessGrant(history: History, { requests }: Limiter, request: number): Anomaly {
  const index = requests.invoke[request]!;
  return {
    type: 'more-than-asked',
    message:
      `${keyPrefix(requests.key)}${describeOp(history, index)} asked for ${amount(requests.asked[request]!)} ` +
      `and was granted ${amount(requests.granted[request]!)}`,
    mismatch: outOfRange(
      `the permits granted to ${describeOp(history, index)}`,
      { max: requests.asked[request]! },
      requests.granted[request],
    ),
    ops: [index],
    ...(requests.key === undefined ? {} : { key: requests.key }),
  };
}
