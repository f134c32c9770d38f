/** Finds the nodes whose copies a read has used. The node that responds may only have passed the read on. */
import type { LaterRead } from './later-read.ts';
import type { Trail } from './trail.ts';
import type { Transfer } from './transfers.ts';

export interface ReadPath {
  readonly request: Transfer;
  readonly response: Transfer;
  /** Undefined if they are not known. */
  readonly sources: readonly string[] | undefined;
  /** No message from another node reached the responding node between the request and the response. */
  readonly isLocal: boolean;
  /** A write whose value the read has returned, if an experiment has followed that value. */
  readonly returned?: { readonly op: number; readonly trail: Trail };
  readonly later?: LaterRead | undefined;
}

/** What the recording shows without an experiment. */
export function observedPath(trail: Trail, read: number): ReadPath | undefined {
  const exchange = trail.exchangeOf(read);
  if (exchange === undefined) return undefined;
  const { request, response } = exchange;
  const isLocal = !trail.transfers.some(
    ({ from, to, received }) =>
      to === response.from &&
      from !== to &&
      trail.nodes.includes(from) &&
      received > request.received &&
      received < response.sent,
  );
  return { request, response, isLocal, sources: isLocal ? [response.from] : undefined };
}

/** Walks back from the response, along the replies that carried the returned value. */
export function pathOfResult(path: ReadPath, op: number, returned: Trail): ReadPath {
  const { request, response } = path;
  if (!returned.differences.differsAt(response.sent)) return path;
  const wasAsked = ({ from, to, sent }: Transfer): boolean =>
    returned.transfers.some(
      (each) => each.from === to && each.to === from && each.sent > request.received && each.received < sent,
    );
  const sourcesOf = (node: string, until: number): string[] => {
    const replies = returned
      .receiptsOf(node, until)
      .filter((each) => each.sent > request.received && returned.nodes.includes(each.from) && wasAsked(each));
    const last = [...new Map(replies.map((each) => [each.from, each])).values()];
    return last.length === 0 ? [node] : last.flatMap(({ from, sent }) => sourcesOf(from, sent));
  };
  const sources = [...new Set(sourcesOf(response.from, response.sent))];
  return { ...path, returned: { op, trail: returned }, sources };
}

/** `key` is the trail of the read's own key. A read that reaches several nodes may use any copy. */
export function pathOfRequest(path: ReadPath, key: Trail): ReadPath {
  const { request, response } = path;
  if (key.differences.end <= response.sent || !key.differences.differsAt(request.sent)) return path;
  // The client may have tried other nodes before.
  const isPassedOn = ({ from, sent }: Transfer): boolean =>
    key.nodes.includes(from) && sent > request.received;
  const reached = key.nodes.filter(
    (node) => node !== response.from && key.receiptsOf(node, response.sent).some(isPassedOn),
  );
  return reached.length > 1 ? path : { ...path, sources: [reached[0] ?? response.from] };
}
