import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { Differences } from './differences.ts';
import { statisticsOf } from './statistics.ts';
import { Trail } from './trail.ts';
import { transfersOf } from './transfers.ts';

const NODES = ['db', 'replica', 'monitor'];

/** db sends one message to each of the other nodes. */
function recorded(toReplica, toMonitor) {
  const actions = Object.entries({ replica: toReplica, monitor: toMonitor }).flatMap(
    ([peer, text], connection) => [
      { kind: 'connect', node: 'db', peer, connection },
      { kind: 'send', node: 'db', connection, isOpener: true, data: Buffer.from(text, 'latin1') },
      { kind: 'receive', node: peer, connection, isOpener: false, bytes: text.length },
    ],
  );
  return { history: new History(), actions: actions.map((action, timeNs) => ({ ...action, timeNs })) };
}

it.each([
  ['a size', ['ADD 48', 'size:907'], ['ADD 49', 'size:1002'], false],
  ['the id beside a size', ['ADD 48', '48 size:907'], ['ADD 49', '49 size:908'], true],
  ['the id in Base64', ['ADD 48', 'NDg='], ['ADD 49', 'NDk='], true],
  ['the id as a byte that is a digit', ['ADD 48', '\x000'], ['ADD 49', '\x001'], true],
  ['the id in the notation that all nodes use', ['ADD 0x30', '0x30'], ['ADD 0x31', '0x31'], true],
])('decides whether a node that receives %s has a copy', (_, own, other, hasCopy) => {
  const run = recorded(...own);
  const [differences, transfers] = [new Differences(run, recorded(...other)), transfersOf(run.actions)];
  const statistics = statisticsOf(differences, transfers, NODES, ['48', '49']);
  const holders = new Trail(differences, transfers, NODES, statistics).holders(run.actions.length);
  expect(holders).toEqual(hasCopy ? NODES : ['db', 'replica']);
});
