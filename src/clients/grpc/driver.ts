/** gRPC calls over one connection per client. The library neither retries a call nor balances it. */
import { isIPv6 } from 'node:net';
import {
  type ChannelCredentials,
  Client,
  connectivityState,
  credentials,
  Metadata,
  type StatusObject,
} from '@grpc/grpc-js';
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { GrpcDescription } from '../../target/client-description.ts';
import { jsonText } from '../exact-number.ts';
import { tlsOptions } from '../http/tls.ts';
import {
  type Address,
  CONNECT_TIMEOUT_MS,
  type Connection,
  type Driver,
  NotSent,
  type Request,
  type Response,
  type Step,
} from '../protocol.ts';
import { Unexpected } from '../result.ts';
import type { Stream, StreamListener } from '../stream.ts';
import { fillData, fillFields, type Variables } from '../template.ts';
import { checkedMessage } from './message-check.ts';
import { type Method, ProtoFiles } from './proto-files.ts';
import { SERVER_ERRORS, STATUSES } from './statuses.ts';

const CHANNEL_OPTIONS = {
  'grpc.enable_retries': 0,
  // A service config from DNS could turn retries or hedging on again.
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
  // Otherwise all clients of a node would share one connection, and its back-off.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.max_receive_message_length': 256 << 20,
};
const HEALTH_CHECK = '/grpc.health.v1.Health/Check';

interface PreparedCall {
  readonly method: Method;
  readonly text: string;
  readonly bytes: Buffer;
  readonly metadata: Metadata;
}

const unchanged = (bytes: Buffer): Buffer => bytes;

export async function grpcDriver(description: GrpcDescription): Promise<Driver> {
  const files = new ProtoFiles(description);
  const { secureContext, servername } = description.tls ? await tlsOptions(description.tls) : {};
  const secure: ChannelCredentials = secureContext
    ? credentials.createFromSecureContext(secureContext)
    : credentials.createInsecure();
  const options = { ...CHANNEL_OPTIONS, ...(servername && { 'grpc.ssl_target_name_override': servername }) };
  return {
    async connect({ host, port }: Address) {
      const client = new Client(`dns:${isIPv6(host) ? `[${host}]` : host}:${port}`, secure, options);
      await connected(client).catch((error: unknown) => {
        client.close();
        throw error;
      });
      return new GrpcConnection(client, files, description);
    },
  };
}

/** No call starts before the connection is ready, which is the only proof that a failed one was not sent. */
async function connected(client: Client): Promise<void> {
  const channel = client.getChannel();
  const deadline = Date.now() + CONNECT_TIMEOUT_MS;
  for (;;) {
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.READY) return;
    if (state === connectivityState.TRANSIENT_FAILURE)
      throw new Error(await connectionError(client, deadline));
    const timeout = await new Promise((resolve) => channel.watchConnectivityState(state, deadline, resolve));
    if (timeout) throw new Error(`the server has not completed a handshake in ${CONNECT_TIMEOUT_MS} ms`);
  }
}

/** The library reveals why it cannot connect only in the status of a call, which it fails without sending. */
function connectionError(client: Client, deadline: number): Promise<string> {
  return new Promise((resolve) =>
    client.makeUnaryRequest(HEALTH_CHECK, unchanged, unchanged, Buffer.alloc(0), { deadline }, (error) =>
      // Errors are grouped by their message, so it must not have the library's time stamp.
      resolve(
        String(error?.details).replace(/^.*Last error: (Error: )?| \(\d{4}-.*|\. Resolution note.*/gs, ''),
      ),
    ),
  );
}

class GrpcConnection implements Connection {
  readonly #client: Client;
  readonly #files: ProtoFiles;
  readonly #description: GrpcDescription;
  #call: { cancel(): void } | undefined;

  constructor(client: Client, files: ProtoFiles, description: GrpcDescription) {
    this.#client = client;
    this.#files = files;
    this.#description = description;
  }

  get isOpen(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  request(step: Step, variables: Variables): Request {
    const call = this.#prepared(step, variables);
    return {
      text: call.text,
      isReadOnly: call.method.definition.options.idempotency_level === 'NO_SIDE_EFFECTS',
      send: () => this.#send(call),
    };
  }

  openStream(step: Step, variables: Variables, listener: StreamListener): Stream {
    const { method, text, bytes, metadata } = this.#prepared(step, variables);
    const { path, requestStream } = method.definition;
    const headers: Record<string, string> = {};
    const deliver = (message: () => Response): void => {
      try {
        listener.onMessage(message());
      } catch (error) {
        listener.onEnd(error);
      }
    };
    let failure: StatusObject | undefined;
    // On the wire, a server-streaming call is a bidirectional one whose client sends only one message.
    const call = this.#client.makeBidiStreamRequest(path, unchanged, unchanged, metadata);
    this.#call = call;
    call.on('metadata', (received: Metadata) => {
      Object.assign(headers, fieldsOf(received));
      listener.onOpen();
    });
    call.on('data', (reply: Buffer) => deliver(() => decoded(method, reply, headers)));
    // The library reports the status before the messages that it has buffered.
    call.on('error', (status: Error & StatusObject) => (failure = status));
    call.on('end', () => {
      if (failure !== undefined) deliver(() => this.#failure(failure!, headers));
      listener.onEnd();
    });
    call.write(bytes);
    if (requestStream) return { text, send: (data) => void call.write(encoded(method, data)) };
    call.end();
    return { text };
  }

  close(): void {
    this.#call?.cancel();
    this.#client.close();
  }

  #prepared(step: Step, variables: Variables): PreparedCall {
    const method = this.#files.method(step.call!);
    const message = fillData(step.message ?? {}, variables);
    const metadata = metadataOf(fillFields({ ...this.#description.metadata, ...step.metadata }, variables));
    return { method, text: `${method.name} ${jsonText(message)}`, bytes: encoded(method, message), metadata };
  }

  async #send({ method, bytes, metadata }: PreparedCall): Promise<Response> {
    if (!this.isOpen) throw new NotSent('the connection is closed');
    const headers: Record<string, string> = {};
    const [status, reply] = await new Promise<[StatusObject | null, Buffer | undefined]>((resolve) => {
      this.#call = this.#client
        .makeUnaryRequest(method.definition.path, unchanged, unchanged, bytes, metadata, (error, received) =>
          resolve([error, received]),
        )
        .on('metadata', (received: Metadata) => Object.assign(headers, fieldsOf(received)))
        .on('status', (trailers: StatusObject) => Object.assign(headers, fieldsOf(trailers.metadata)));
    });
    this.#call = undefined;
    return status === null ? decoded(method, reply!, headers) : this.#failure(status, headers);
  }

  /** Throws if the library has made up the status, so that no condition can take it for the server's. */
  #failure(status: StatusObject, headers: Readonly<Record<string, string>>): Response {
    const name = STATUSES[status.code] ?? 'UNKNOWN';
    const isServerError = SERVER_ERRORS.includes(name);
    const text = `${name}: ${status.details}`;
    if ('rstCode' in status || (isServerError && !this.isOpen)) throw new Error(text);
    const errorCodes = [name, String(status.code)];
    return { isSuccess: false, isServerError, errorCodes, headers, body: null, text };
  }
}

function encoded({ definition, request }: Method, message: unknown): Buffer {
  return definition.requestSerialize(checkedMessage(request, message, 'message'));
}

function decoded(method: Method, bytes: Buffer, headers: Readonly<Record<string, string>>): Response {
  try {
    const body = method.definition.responseDeserialize(bytes);
    return { isSuccess: true, headers, body, text: jsonText(body) };
  } catch (error) {
    throw new Unexpected(`the response is not a ${method.response.fullName}: ${messageOf(error)}`);
  }
}

function fieldsOf(metadata: Metadata): Record<string, string> {
  const entries = Object.entries(metadata.getMap());
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'string' ? value : value.toString('base64')]),
  );
}

function metadataOf(fields: Readonly<Record<string, string>>): Metadata {
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(fields))
    try {
      metadata.set(name, /-bin$/i.test(name) ? Buffer.from(value, 'base64') : value);
    } catch {
      // The library's message would quote the value, which may be a credential.
      throw new BadInputError('bad-description', `the metadata "${name}" has an invalid character`);
    }
  return metadata;
}
