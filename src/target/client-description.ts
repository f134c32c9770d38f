/** A client as plain data, the same in TypeScript and YAML. See docs/reference/client-descriptions.md. */
import type { FeedFields } from './feed-description.ts';
import type { ResourceSection } from './resource-description.ts';

type Scalar = string | number | boolean;
type Fields = Readonly<Record<string, Scalar>>;
/** Seconds, or a duration with a unit, such as `500ms`. */
type Duration = number | string;

/** A response matches if it has all of the given parts. */
export interface ResponsePattern {
  /** The HTTP status. */
  readonly status?: number;
  /** An SQLSTATE, the name or number of a MySQL error, the first word of a Redis error, or a gRPC status. */
  readonly error?: string | number;
  /** The number of rows that an SQL statement returned or matched. */
  readonly rows?: number;
  /** The body, the reply, or the first row. An object may have more fields, and `null` matches no field. */
  readonly body?: unknown;
  /** A part of the response's text. */
  readonly contains?: string;
  readonly not?: ResponseCondition;
}

/** An HTTP status, an error code, a pattern, or a list of alternatives. */
export type ResponseCondition =
  number | string | ResponsePattern | readonly (number | string | ResponsePattern)[];

/** What the response to one request means. */
export interface ResponseMapping {
  /** The path of the result in the response, such as `balance` or `items[].id`. Default: all of it. */
  readonly result?: string;
  readonly decode?: 'base64';
  /** A regular expression whose first group is the value in a text. */
  readonly pattern?: string;
  /**
   * Paths in the response, by the name under which later steps can use their values or a part of them. A
   * `pattern` without `from` searches the whole body. If the step gives no result, the step's own `pattern`
   * applies to each path.
   */
  readonly save?: Readonly<Record<string, string | { readonly from?: string; readonly pattern: string }>>;
  /** The path of the next page's cursor, which the request then gets as `{next}`. */
  readonly next?: string;
  /** The path of the next page's URL, or `header:link`. */
  readonly nextLink?: string;
  /** The first value of `{page}`. Default: 1. */
  readonly firstPage?: number;
  /** Any other response is indeterminate, even with a status of 2xx. */
  readonly expect?: ResponseCondition;
  /** The operation has succeeded, and needs no further step. */
  readonly ok?: ResponseCondition;
  /** The key was never written. */
  readonly notFound?: ResponseCondition;
  /** The queue is empty. */
  readonly empty?: ResponseCondition;
  /** The value is not the expected one, or the funds do not suffice. Nothing has changed. */
  readonly preconditionFailed?: ResponseCondition;
  /** A concurrent operation made the system abort this one. Nothing has changed. */
  readonly conflict?: ResponseCondition;
  /** The system has rejected the request without attempting it. Nothing has changed. */
  readonly unavailable?: ResponseCondition;
  /** The background work is finished. Until then the step is repeated, or all steps of `effects`. */
  readonly until?: ResponseCondition;
  /** How long a step with `until` is repeated. Default: 10 s. */
  readonly within?: Duration;
}

/** In the first step of an operation, these fields replace those of the protocol for the whole operation. */
interface Route {
  /** The role or Compose service that receives the operation. The clients are spread over its nodes. */
  readonly role?: string;
  readonly port?: number;
}

/** One HTTP request. */
export interface HttpStep extends ResponseMapping, Route, FeedFields {
  /** The method and the path, as in `POST /accounts/{key}`. */
  readonly request: string;
  readonly query?: Fields;
  readonly headers?: Fields;
  readonly json?: unknown;
  readonly form?: Fields;
  readonly body?: string;
  /**
   * Whether a proxy may send the request twice, so that a rejection makes the operation `info`. By default,
   * that holds for a PUT or a DELETE that gets an undeclared 404, 409, 410, 412 or 429.
   */
  readonly proxyMayRepeat?: boolean;
}

/** One GraphQL query or mutation. */
export interface GraphqlStep extends ResponseMapping, Route {
  /** The document, which is sent as it is. Placeholders belong in `variables`. */
  readonly graphql: string;
  readonly variables?: Readonly<Record<string, unknown>> | string;
  /** Default: `POST /graphql`. */
  readonly request?: string;
  readonly query?: Fields;
  readonly headers?: Fields;
}

/** One SQL statement. Its placeholders become parameters. */
export interface SqlStep extends ResponseMapping, Route {
  readonly sql: string;
}

/** One Redis command. */
export interface RedisStep extends ResponseMapping, Route {
  readonly command: string | readonly (string | number)[];
}

/** One gRPC call. It is unary, except in the operation `watch`. */
export interface GrpcStep extends ResponseMapping, Route, FeedFields {
  /** The method, as in `package.Service/Method`. The package and the service are optional. */
  readonly call: string;
  /** The request, with the field names of the `.proto` file. Bytes are base64. */
  readonly message?: unknown;
  readonly metadata?: Fields;
}

type Steps<Step> = string | Step | readonly (string | Step)[];

/** The operations of all workloads that a description can serve. */
export type OperationName =
  | 'read'
  | 'write'
  | 'cas'
  | 'add'
  | 'transfer'
  | 'enqueue'
  | 'dequeue'
  | 'submit'
  | 'effects'
  | 'append'
  | 'delete'
  | 'compact'
  | 'watch'
  | 'acquire'
  | 'release'
  | 'effect';

type Operations<Step> = { readonly [Name in OperationName | 'setUp' | 'afterStart']?: Steps<Step> };

/** Where a client connects, and as whom. */
export interface Endpoint {
  /** The role or Compose service to connect to. Default: the client's own node. */
  readonly role?: string;
  readonly port?: number;
  readonly user?: string;
  readonly password?: string | number;
}

/** Operations as HTTP requests. */
export interface HttpDescription
  extends Endpoint,
    Operations<HttpStep | GraphqlStep>,
    ResourceSection<HttpStep | GraphqlStep> {
  /** Headers of every request. */
  readonly headers?: Fields;
  /** Steps that run first, and again whenever the system no longer accepts the credential. */
  readonly login?: Steps<HttpStep | GraphqlStep>;
  /** A further response with which the system refuses a credential. Nothing has changed. */
  readonly loggedOut?: ResponseCondition;
  /** Whether requests return the server's cookies and CSRF tokens. Default: true with `login`. */
  readonly cookies?: boolean;
  /** Connects with TLS. `true` trusts the CAs that Node trusts. */
  readonly tls?: boolean | TlsDescription;
}

/** How a client verifies a server, and identifies itself. The files are in PEM format. */
export interface TlsDescription {
  /** The file of the CA, or of the server's self-signed certificate. */
  readonly ca?: string;
  /** The name in the server's certificate. Default: the node's address. */
  readonly serverName?: string;
  /** The file of the client's certificate. */
  readonly cert?: string;
  /** The file of that certificate's key. Default: `cert`. */
  readonly key?: string;
}

/** Operations as SQL statements. A list of statements is one transaction. */
export interface SqlDescription extends Endpoint, Operations<SqlStep>, ResourceSection<SqlStep> {
  readonly database?: string;
  /** An isolation level, such as `repeatable read`. Default: that of the server. */
  readonly isolation?: string;
}

/** Operations as Redis commands. */
export interface RedisDescription extends Endpoint, Operations<RedisStep> {
  readonly database?: number;
}

/** Operations as gRPC calls. */
export interface GrpcDescription extends Pick<Endpoint, 'role' | 'port'>, Operations<GrpcStep> {
  /** The `.proto` files of the services. */
  readonly proto: string | readonly string[];
  /** The directories in which imports are looked up, before those of the `proto` files. */
  readonly importPaths?: readonly string[];
  /** Metadata of every call. */
  readonly metadata?: Fields;
  readonly tls?: boolean | TlsDescription;
}

/** A message that a broker receives or delivers. */
export interface MessageStep extends Pick<ResponseMapping, 'result' | 'decode' | 'pattern'> {
  /** The MQTT topic, or the AMQP queue or routing key. */
  readonly to?: string;
  /** The MQTT topic filter, or the AMQP queue. */
  readonly from?: string;
  readonly json?: unknown;
  /** Default: the value as text. */
  readonly body?: string;
}

/** A queue as an MQTT topic with one persistent subscriber. */
export interface MqttDescription extends Endpoint {
  /** Default: `faultline`. */
  readonly topic?: string;
  /** Default: 1. */
  readonly qos?: 1 | 2;
  readonly enqueue?: Pick<MessageStep, 'to' | 'json' | 'body'>;
  readonly dequeue?: Pick<MessageStep, 'from' | 'result' | 'decode' | 'pattern'>;
}

/** A queue of an AMQP 0-9-1 broker, with publisher confirms and acknowledgements. */
export interface AmqpDescription extends Endpoint, Pick<MqttDescription, 'enqueue' | 'dequeue'> {
  /** Default: `/`. */
  readonly vhost?: string;
  /** Default: `faultline`. */
  readonly queue?: string;
  /** Default: the exchange that routes by the name of the queue. */
  readonly exchange?: string;
  /** The queue's arguments, such as `x-queue-type`, or `false` if the system declares its queues itself. */
  readonly declare?: false | Fields;
  /** Default: true. */
  readonly persistent?: boolean;
}

/** A client as data: what each operation of a workload sends, and where its result is. */
export interface ClientDescription {
  readonly http?: HttpDescription;
  readonly postgres?: SqlDescription;
  readonly mysql?: SqlDescription;
  readonly redis?: RedisDescription;
  readonly grpc?: GrpcDescription;
  readonly mqtt?: MqttDescription;
  readonly amqp?: AmqpDescription;
  /** How long `effects` and `dequeue` wait for what was acknowledged. Default: 30 s and 2 s. */
  readonly wait?: Duration;
  /** How long the effects must stay unchanged before they are final. Default: 1 s. */
  readonly settle?: Duration;
  /** A value may be delivered, or take effect, again. Default: true for AMQP and for MQTT with QoS 1. */
  readonly atLeastOnce?: boolean;
  /** False makes `set` and `effects` send each value only once, as a plain append needs. Default: true. */
  readonly repeats?: boolean;
  /** For `watch`: the text before the number in `{key}`. Keys of any other form are ignored. */
  readonly keyPrefix?: string;
  /** For `watch`: the revision at which a watch of the whole history starts. Default: 1. */
  readonly firstRevision?: number;
  /** False skips the sequential run that checks this description. */
  readonly check?: boolean;
}
