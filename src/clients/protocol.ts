/** What a protocol provides: connections that send one step at a time, and never retry. */
import type { Completion } from '../core/history/op.ts';
import type {
  AmqpDescription,
  GraphqlStep,
  GrpcDescription,
  GrpcStep,
  HttpDescription,
  HttpStep,
  MessageStep,
  MqttDescription,
  RedisDescription,
  RedisStep,
  ResponseMapping,
  SqlDescription,
  SqlStep,
} from '../target/client-description.ts';
import type { FeedFields } from '../target/feed-description.ts';
import type { Attempt } from './link.ts';
import type { Stream, StreamListener } from './stream.ts';
import type { Variables } from './template.ts';

/** A step of any protocol. The schema has ensured that it has the fields of its own. */
export type Step = Partial<
  HttpStep & GraphqlStep & SqlStep & RedisStep & GrpcStep & MessageStep & FeedFields
> & {
  /** The protocol's conditions. Unlike those of the description, they say nothing about earlier steps. */
  readonly defaults?: ResponseMapping | undefined;
  /** A URL from a response. It replaces the path and the query of `request`. */
  readonly link?: string;
  /** The step belongs to a resource whose create sends JSON:API. */
  readonly isJsonApi?: true;
};

export interface Response {
  /** False for an error, or for an HTTP status other than 2xx. */
  readonly isSuccess: boolean;
  readonly status?: number;
  /** Like a status of 5xx, the error does not show that the request is wrong. */
  readonly isServerError?: boolean;
  /** The codes under which a condition can name the error. */
  readonly errorCodes?: readonly string[];
  /** The operation error, if the protocol guarantees that this failed request had no effect. */
  readonly definite?: string | undefined;
  /** The status is 2xx, but the body has GraphQL errors. */
  readonly hasErrorsOnlyInBody?: boolean;
  /** Only the closing of the connection has ended the body. */
  readonly mayBeCut?: boolean;
  readonly rows?: number;
  readonly headers?: Readonly<Record<string, unknown>>;
  /** The values of paths such as `cookie:NAME`. */
  readonly named?: Readonly<Record<'cookie' | 'input' | 'meta', Readonly<Record<string, string>>>>;
  /** Parsed if possible. For SQL, the list of rows. */
  readonly body: unknown;
  readonly text: string;
}

export interface Request {
  /** The request for messages. It has no headers. */
  readonly text: string;
  /** The protocol guarantees that it changes nothing. */
  readonly isReadOnly: boolean;
  /** Rejects if there is no response. */
  send(): Promise<Response>;
}

export interface Connection {
  /** False once it is known to be broken. */
  readonly isOpen: boolean;
  request(step: Step, variables: Variables): Request;
  /** Present if the protocol can carry a change feed. The connection then serves nothing else. */
  openStream?(step: Step, variables: Variables, listener: StreamListener): Stream;
  /** Runs the steps of one operation. `work` may be undone only if `isTransaction` is true. */
  atomically?(
    steps: readonly Step[],
    work: (isTransaction: boolean) => Promise<Completion>,
  ): Promise<Completion>;
  /** Ends the request in flight, if any. */
  close(): void;
}

/** The request has certainly not reached the server. */
export class NotSent extends Error {}

/** The server has responded, but in a way that keeps the client from testing it. */
export class Obstacle extends Error {
  /** The error of the operation. */
  readonly code: 'unauthenticated' | 'rate-limited' | 'response-too-large' | 'foreign-response';
  readonly response: Response | undefined;

  constructor(code: Obstacle['code'], message: string, response?: Response) {
    super(message);
    this.code = code;
    this.response = response;
  }
}

export interface Address {
  readonly host: string;
  readonly port: number;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  /** The database in the URL of the node's role. */
  readonly database?: string | undefined;
}

export interface Descriptions {
  http: HttpDescription;
  postgres: SqlDescription;
  mysql: SqlDescription;
  redis: RedisDescription;
  grpc: GrpcDescription;
  mqtt: MqttDescription;
  amqp: AmqpDescription;
}

export type ProtocolName = keyof Descriptions;

/** The connections of one run to one kind of server. */
export interface Driver {
  connect(address: Address, variables: Variables): Promise<Connection>;
  /** Runs once, before the steps of `setUp`. */
  setUp?(address: Address, variables: Variables): Promise<void>;
  /** Present if the description has `login`. The driver repeats the login by itself. */
  logIn?(address: Address): Promise<Attempt>;
  close?(): void;
}

/** What a session does for its drivers. */
export interface DriverHost {
  /** Runs the steps of `login`. It never rejects. */
  runLogin(connection: Connection): Promise<Attempt>;
  /** Gives a placeholder a value in all later steps. */
  share(name: string, value: unknown): void;
  /** Masks cookies and tokens in messages. */
  hide(secrets: readonly string[]): void;
}

/** What the responses to an operation's last step mean, unless the step says otherwise. */
export type DefaultMapping = (f: string, steps: readonly Step[]) => ResponseMapping;

export const CONNECT_TIMEOUT_MS = 2000;
