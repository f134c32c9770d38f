/** The stack as a queue: an order is enqueued at the API, and dequeued when the worker has shipped it. */
import type { ClientDescription, ComposeTarget } from 'faultline';

const target: ComposeTarget<ClientDescription> = {
  name: 'orders',
  compose: 'compose.yaml',
  clients: {
    queue: {
      http: {
        port: 8080,
        enqueue: 'POST /orders/{value}',
        dequeue: {
          request: 'POST /pickups',
          result: 'order',
          empty: { body: { order: null, busy: false } },
          // Orders are on their way, so the queue is not empty: the final drain must try again.
          unavailable: { body: { order: null, busy: true } },
        },
      },
    },
  },
};

export default target;
