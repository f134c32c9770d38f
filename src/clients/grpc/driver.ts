/** Unary gRPC calls over one connection per client. The library neither retries a call nor balances it. */
import { isIPv6 } from 'node:net';
import {
  type ChannelCredentials,
  Client,
  type ClientUnaryCall,
  connectivityState,
  credentials,
  Metadata,
  type StatusObject,
} from '@grpc/grpc-js';
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { GrpcDescription } from '../../target/client-description.ts';
import { alternativesOf, CONDITION_NAMES } from '../condition.ts';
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
import type { Section } from '../sections.ts';
import { fillData, fillFields, type Variables } from '../template.ts';
import { checkedMessage } from './message-check.ts';
import { type Method, ProtoFiles, type ProtoType } from './proto-files.ts';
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

/** Checks the steps against the `.proto` files before a run. `place` is the path of the section. */
export function checkSteps({ given, setUp, afterStart, operations }: Section, place: string): void {
  let at = place;
  const checkBodies = (type: ProtoType, condition: Step['ok'], field: string): void => {
    for (const each of alternativesOf(condition).filter((pattern) => typeof pattern === 'object')) {
      if (each.body !== undefined) checkedMessage(type, each.body, `${field}.body`, true);
      checkBodies(type, each.not, `${field}.not`);
    }
  };
  try {
    const files = new ProtoFiles(given as unknown as GrpcDescription);
    for (const [f, steps] of [...Object.entries({ setUp, afterStart }), ...operations])
      for (const step of steps) {
        at = `${place}.${f}`;
        const { name, definition, request, response } = files.method(step.call!);
        if (definition.requestStream || definition.responseStream)
          throw new BadInputError(
            'bad-description',
            `${name} is a streaming method, but a step is a unary call`,
          );
        checkedMessage(request, step.message ?? {}, 'message', true);
        for (const field of CONDITION_NAMES) checkBodies(response, step[field], field);
      }
  } catch (error) {
    if (!(error instanceof BadInputError)) throw error;
    throw new BadInputError('bad-description', `${at}: ${error.message}`, error);
  }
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
  #call: ClientUnaryCall | undefined;

  constructor(client: Client, files: ProtoFiles, description: GrpcDescription) {
    this.#client = client;
    this.#files = files;
    this.#description = description;
  }

  get isOpen(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  request(step: Step, variables: Variables): Request {
    const method = this.#files.method(step.call!);
    const message = fillData(step.message ?? {}, variables);
    const bytes = method.definition.requestSerialize(checkedMessage(method.request, message, 'message'));
    const metadata = metadataOf(fillFields({ ...this.#description.metadata, ...step.metadata }, variables));
    return {
      text: `${method.name} ${jsonText(message)}`,
      isReadOnly: method.definition.options.idempotency_level === 'NO_SIDE_EFFECTS',
      send: () => this.#send(method, bytes, metadata),
    };
  }

  close(): void {
    this.#call?.cancel();
    this.#client.close();
  }

  async #send({ definition, response }: Method, request: Buffer, metadata: Metadata): Promise<Response> {
    if (!this.isOpen) throw new NotSent('the connection is closed');
    const headers: Record<string, string> = {};
    const addHeaders = (received: Metadata): void => {
      for (const [name, value] of Object.entries(received.getMap()))
        headers[name] = typeof value === 'string' ? value : value.toString('base64');
    };
    const [status, bytes] = await new Promise<[StatusObject | null, Buffer | undefined]>((resolve) => {
      this.#call = this.#client
        .makeUnaryRequest(definition.path, unchanged, unchanged, request, metadata, (error, reply) =>
          resolve([error, reply]),
        )
        .on('metadata', addHeaders)
        .on('status', (trailers: StatusObject) => addHeaders(trailers.metadata));
    });
    this.#call = undefined;
    if (status !== null) return this.#failure(status, headers);
    try {
      const body = definition.responseDeserialize(bytes!);
      return { isSuccess: true, headers, body, text: jsonText(body) };
    } catch (error) {
      throw new Unexpected(`the response is not a ${response.fullName}: ${messageOf(error)}`);
    }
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
