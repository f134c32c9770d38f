/** Queries to the database behind admission control, and their responses. */
import { type Codec, wire } from '../../../src/index.ts';

const { float, record, uint } = wire;

export interface Query {
  readonly id: number;
  /** 0 is the highest priority. */
  readonly priority: number;
  /** The client's timeout. */
  readonly timeoutMs: number;
}

/** `shed`: rejected because of overload, and never started. `failed`: the database returned an error. */
export type QueryOutcome = 'done' | 'shed' | 'failed';

export interface QueryResponse {
  readonly id: number;
  readonly outcome: QueryOutcome;
  /** The incarnation of the database that served the query, and how many queries it has served. */
  readonly incarnation: number;
  readonly served: number;
}

export const query: Codec<Query> = record<Query>({ id: uint, priority: uint, timeoutMs: float });

export const queryResponse: Codec<QueryResponse> = record<QueryResponse>({
  id: uint,
  outcome: wire.oneOf<QueryOutcome>(['done', 'shed', 'failed']),
  incarnation: uint,
  served: uint,
});
