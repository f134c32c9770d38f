/** The steps of the workload `watch`, whatever their protocol. See docs/reference/change-feeds.md. */
import type { ResponseCondition } from './client-description.ts';

/** Where a response or a message has its changes. */
export interface ChangeMapping {
  /**
   * The path of the list of changes. A missing list is empty. By default, each response or message that has a
   * key is one change.
   */
  readonly at?: string;
  /** Paths within one change. A path that starts with `$.` starts at the whole response or message. */
  readonly key: string;
  readonly value: string;
  readonly revision: string;
  /** Applies to the key and the value. */
  readonly decode?: 'base64';
  /** The change is a deletion. Default: it has no value. */
  readonly deleted?: ResponseCondition;
}

/** The fields that the workload `watch` adds to the steps of a protocol. */
export interface FeedFields {
  /** In `write`: what `{writes}` lists for each key of a transaction. */
  readonly each?: unknown;
  /** In `read` and `watch`. */
  readonly changes?: ChangeMapping;
  /** In `watch` over HTTP: how the messages arrive. */
  readonly stream?: 'json-lines' | 'sse' | 'websocket';
  /**
   * The fields of the request that differ if a watch asks for only the key `{key}`. By default, the client
   * watches all keys and filters them.
   */
  readonly oneKey?: Readonly<Record<string, unknown>>;
  /** A message which promises that the stream has delivered all changes up to a revision. */
  readonly progress?: {
    readonly when: ResponseCondition;
    readonly revision: string;
    /** The message that requests such a notice, if the client can send on the stream. */
    readonly send?: unknown;
  };
  /**
   * A response or a message which says that the requested changes have been discarded. Without `oldest` and
   * `through`, the watcher resumes after the newest revision that a response has shown.
   */
  readonly compacted?: {
    readonly when: ResponseCondition;
    /** The path of the oldest revision at which a watch may start. */
    readonly oldest?: string;
    /** The path of the newest discarded revision, for a server that reports that one. */
    readonly through?: string;
  };
  /** A message with which the server ends the watch for another reason. */
  readonly closed?: ResponseCondition;
}
