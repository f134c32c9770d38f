/** An aedes broker with its default, in-memory persistence. */
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aedes } from 'aedes';

const { HOST, PEER_PORT, SETTINGS } = process.env;
const { persistence: variant, enqueueMs } = JSON.parse(SETTINGS);
const broker = await Aedes.createBroker();
const { persistence } = broker;

if (variant === 'patched') {
  // The store finds a packet by `brokerId` and `brokerCounter`. A PUBREL has neither,
  // so it matches any other.
  const update = persistence.outgoingUpdate.bind(persistence);
  persistence.outgoingUpdate = (client, packet) =>
    update(client, packet.cmd === 'pubrel' ? { ...packet, brokerId: `pubrel ${packet.messageId}` } : packet);
}
if (enqueueMs > 0) {
  const enqueue = persistence.outgoingEnqueueCombi.bind(persistence);
  persistence.outgoingEnqueueCombi = (...args) => sleep(enqueueMs).then(() => enqueue(...args));
}

broker.on('clientError', (client, error) => console.log(`${client.id}: ${error.message}`));
createServer(broker.handle).listen(Number(PEER_PORT), HOST);
