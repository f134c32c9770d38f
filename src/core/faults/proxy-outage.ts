/** What the callers of a node see while the proxy in front of that node has no backend. */

/** An orderly close (FIN), or a reset (RST). */
export type ConnectionEnding = 'close' | 'reset';

export interface ProxyOutage {
  /** What the proxy does with each connection that it accepts. */
  readonly mode: ConnectionEnding | 'silent';
  /** The time from the accept to the close or the reset. Default: 0. */
  readonly closeAfterMs?: number;
}
