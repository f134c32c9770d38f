/**
 * A queue over MQTT. Each client publishes on its own connection. All clients share one subscriber with a
 * persistent session, because the broker would deliver every message to each of several.
 */
import { connect, type IClientOptions, type MqttClient, Store } from 'mqtt';
import { messageOf } from '../core/errors.ts';
import type { MqttDescription } from '../target/client-description.ts';
import { ACCEPTED, DESTINATION, NO_MESSAGE, payloadOf, received } from './message.ts';
import {
  type Address,
  CONNECT_TIMEOUT_MS,
  type Connection,
  type Driver,
  NotSent,
  type Response,
} from './protocol.ts';
import { fillText, type Variables } from './template.ts';

const SUBSCRIBER = 'faultline-subscriber';

/** One connection. The library would keep a request pending for ever if the connection broke. */
class Link {
  isOpen = true;
  readonly client: MqttClient;
  readonly connected: Promise<unknown>;
  readonly #pending = new Set<(error: Error) => void>();

  constructor({ host, port, user, password }: Address, options: IClientOptions = {}) {
    this.client = connect({
      ...{ protocol: 'mqtt', host, port, connectTimeout: CONNECT_TIMEOUT_MS },
      ...{
        reconnectPeriod: 0,
        queueQoSZero: false,
        resubscribe: false,
        keepalive: 0,
        timerVariant: 'native',
      },
      ...(user !== undefined && { username: user }),
      ...(password !== undefined && { password }),
      ...options,
    });
    this.client.on('error', (error) => this.close(error)).on('close', () => this.close());
    this.connected = this.await(new Promise((resolve) => this.client.once('connect', resolve)));
  }

  await<T>(request: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen) reject(new Error('the connection is closed'));
      this.#pending.add(reject);
      request.then(resolve, reject).finally(() => this.#pending.delete(reject));
    });
  }

  close(error = new Error('the connection is closed')): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    for (const reject of this.#pending) reject(error);
    this.client.end(true);
  }
}

export class MqttDriver implements Driver {
  readonly #description: MqttDescription;
  readonly #qos: 1 | 2;
  /** Messages that were acknowledged to the broker, and that no dequeue has returned yet. */
  readonly #inbox: Buffer[] = [];
  /** QoS 2 needs the subscriber's half of the session to outlive its connections too. */
  readonly #incomingStore = new Store({ clean: false });
  #subscriber: Link | undefined;

  constructor(description: MqttDescription) {
    this.#description = description;
    this.#qos = description.qos ?? 1;
  }

  /** Subscribes and leaves, so that the broker holds the messages until the first dequeue. */
  async setUp(address: Address, variables: Variables): Promise<void> {
    const topic = this.#topic(this.#description.dequeue?.from, variables);
    await this.#subscribe(address, topic).finally(() => this.close());
  }

  async connect(address: Address): Promise<Connection> {
    const link = new Link(address);
    await link.connected;
    let awaited: Link | undefined;
    const receive = async (topic: string): Promise<Response> => {
      // The round trip shows that the subscriber is still connected, and that nothing is on its way.
      if (this.#inbox.length === 0) {
        const subscribed = this.#subscribe(address, topic);
        awaited = this.#subscriber;
        await subscribed.catch((error) => Promise.reject(new NotSent(messageOf(error))));
        awaited = undefined;
      }
      const payload = this.#inbox.shift();
      return payload === undefined ? NO_MESSAGE : received(payload);
    };
    return {
      get isOpen() {
        return link.isOpen;
      },
      request: (step, variables) => {
        const payload = payloadOf(step, variables);
        const topic = this.#topic(step.to ?? step.from, variables);
        if (payload === undefined)
          return { text: `receive from ${topic}`, isReadOnly: false, send: () => receive(topic) };
        const publish = () => link.await(link.client.publishAsync(topic, payload, { qos: this.#qos }));
        return {
          text: `publish ${payload} to ${topic}`,
          isReadOnly: false,
          send: () => publish().then(() => ACCEPTED),
        };
      },
      close() {
        link.close();
        awaited?.close();
      },
    };
  }

  close(): void {
    this.#subscriber?.close();
  }

  #topic(own: string | undefined, variables: Variables): string {
    return fillText(own ?? this.#description.topic ?? DESTINATION, variables);
  }

  async #subscribe(address: Address, topic: string): Promise<void> {
    if (!this.#subscriber?.isOpen) {
      this.#subscriber = new Link(address, {
        clientId: SUBSCRIBER,
        clean: false,
        incomingStore: this.#incomingStore,
      });
      this.#subscriber.client.on('message', (_, payload) => this.#inbox.push(payload));
    }
    const link = this.#subscriber;
    await link.connected;
    await link.await(link.client.subscribeAsync(topic, { qos: this.#qos }));
  }
}
