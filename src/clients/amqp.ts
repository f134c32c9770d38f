/** A queue over AMQP 0-9-1, with publisher confirms, `basic.get` and acknowledgements. */
import { type ChannelModel, type ConfirmChannel, connect } from 'amqplib';
import type { AmqpDescription } from '../target/client-description.ts';
import { ACCEPTED, DESTINATION, NO_MESSAGE, payloadOf, received } from './message.ts';
import {
  type Address,
  CONNECT_TIMEOUT_MS,
  type Connection,
  type Driver,
  type Request,
  type Response,
  type Step,
} from './protocol.ts';
import { fillData, fillText, type Variables } from './template.ts';

const UNROUTABLE: Response = {
  isSuccess: false,
  definite: 'unavailable',
  body: null,
  text: 'returned, because no queue is bound to its routing key',
};

export function amqpDriver(description: AmqpDescription): Driver {
  return {
    connect: (address, variables) => AmqpConnection.open(description, address, variables),
    async setUp(address, variables) {
      const connection = await AmqpConnection.open(description, address, variables);
      await connection.declare(variables).finally(() => connection.close());
    },
  };
}

class AmqpConnection implements Connection {
  isOpen = true;
  readonly #description: AmqpDescription;
  readonly #socket = new AbortController();
  #channel!: ConfirmChannel;
  #isReturned = false;

  private constructor(description: AmqpDescription) {
    this.#description = description;
  }

  static async open(
    description: AmqpDescription,
    address: Address,
    variables: Variables,
  ): Promise<AmqpConnection> {
    const connection = new AmqpConnection(description);
    await connection.#open(address, variables).catch((error: unknown) => {
      connection.close();
      throw error;
    });
    return connection;
  }

  async #open(
    { host, port, user = 'guest', password = 'guest' }: Address,
    variables: Variables,
  ): Promise<void> {
    const vhost = encodeURIComponent(fillText(this.#description.vhost ?? '/', variables));
    // The library's own `close` waits for the broker, which may be gone.
    const socket = { timeout: CONNECT_TIMEOUT_MS, noDelay: true, signal: this.#socket.signal };
    const model: ChannelModel = await connect(
      { protocol: 'amqp', hostname: host, port, username: user, password, vhost },
      socket,
    );
    // Pending requests reject by themselves.
    const onEnd = (): void => this.close();
    model.on('error', onEnd).on('close', onEnd);
    this.#channel = await model.createConfirmChannel();
    this.#channel.on('error', onEnd).on('close', onEnd);
    this.#channel.on('return', () => {
      this.#isReturned = true;
    });
  }

  async declare(variables: Variables): Promise<void> {
    const { declare = {}, dequeue } = this.#description;
    if (declare === false) return;
    const options = { durable: true, arguments: fillData(declare, variables) };
    await this.#channel.assertQueue(this.#queue(dequeue?.from, variables), options);
  }

  request(step: Step, variables: Variables): Request {
    const payload = payloadOf(step, variables);
    const queue = this.#queue(step.to ?? step.from, variables);
    if (payload === undefined)
      return { text: `get from ${queue}`, isReadOnly: false, send: () => this.#get(queue) };
    const exchange = fillText(this.#description.exchange ?? '', variables);
    const send = () => this.#publish(exchange, queue, payload);
    return { text: `publish ${payload} to ${queue}`, isReadOnly: false, send };
  }

  close(): void {
    this.isOpen = false;
    this.#socket.abort();
  }

  #queue(own: string | undefined, variables: Variables): string {
    return fillText(own ?? this.#description.queue ?? DESTINATION, variables);
  }

  /** A negative confirm rejects: the message may still be in a queue. */
  #publish(exchange: string, key: string, payload: string): Promise<Response> {
    const options = { persistent: this.#description.persistent ?? true, mandatory: true };
    this.#isReturned = false;
    return new Promise((resolve, reject) => {
      this.#channel.publish(exchange, key, Buffer.from(payload), options, (error) =>
        error ? reject(error) : resolve(this.#isReturned ? UNROUTABLE : ACCEPTED),
      );
    });
  }

  async #get(queue: string): Promise<Response> {
    const message = await this.#channel.get(queue);
    if (message === false) return NO_MESSAGE;
    this.#channel.ack(message);
    // An acknowledgement has no response, so this round trip shows that the broker has received it.
    await this.#channel.checkQueue(queue);
    return received(message.content);
  }
}
