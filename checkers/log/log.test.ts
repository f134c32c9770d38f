import { describe, expect, it } from 'vitest';
import { BadInputError } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { faultOf, historyOf } from '../testing/history.ts';
import plugin from './index.ts';
import fuzz from './testing/log.fuzz.ts';
import {
  assign,
  check,
  failed,
  found,
  info,
  poll,
  type Step,
  script,
  send,
  subscribe,
} from './testing/script.ts';

describe('log', () => {
  it('is valid when every sent message is polled in order', () => {
    const result = check(
      script(
        send(0, [0, 'a'], [1, 'b']),
        info(send(1, [null, 'c'])),
        assign(2),
        poll(2, [0, 'a'], [1, 'b']),
        poll(2, [5, 'c']),
        poll(2),
      ),
    );
    expect(result).toMatchObject({ valid: true, stats: { keys: 1, acknowledged: 2, polled: 3, unsure: 0 } });
    expect(result.summary).toBe(
      '2 messages acknowledged in 1 key, 3 polled: none lost, duplicated or out of order',
    );
  });

  it('treats a number and its string as the same key', () => {
    const specs = script(
      { process: 0, f: 'send', value: [['send', 3, 'a']], output: [['send', 3, [0, 'a']]] },
      { process: 1, f: 'poll', value: [['poll']], output: [['poll', { '3': [[0, 'a']] }]] },
    );
    expect(check(specs)).toMatchObject({ valid: true, stats: { keys: 1 } });
  });
});

describe('offsets', () => {
  it('inconsistent-offsets: an offset holds one message', () => {
    const result = check(script(send(0, [0, 'a']), poll(1, [0, 'b'])));
    expect(found(result)[0]).toEqual({
      type: 'inconsistent-offsets',
      message: 'key k: process 1\'s poll (op 2) has "b" at offset 0, where operation 0 has "a"',
      ops: [0, 2],
    });
  });

  it('duplicate: a message has one offset', () => {
    const result = check(script(send(0, [0, 'a']), poll(1, [0, 'a'], [3, 'a'])));
    expect(found(result)[0]).toEqual({
      type: 'duplicate',
      message: 'key k: message "a" was sent once, but appears at offsets 0 and 3',
      ops: [0, 2],
    });
  });
});

describe('reads', () => {
  it('G1a: a failed send is never polled', () => {
    const result = check(script(failed(send(0, [null, 'a'])), poll(1, [0, 'a'])));
    expect(found(result)).toEqual([
      {
        type: 'G1a',
        message: 'key k: process 1\'s poll (op 2) polled "a", although its send, operation 0, had failed',
        ops: [0, 2],
      },
    ]);
    expect(result.anomalies[0]!.rulesOut).toEqual(['read-committed']);
  });

  it('precommitted-read: a transaction does not poll what it sends', () => {
    const own = {
      process: 0,
      f: 'txn',
      value: [['send', 'k', 1], ['poll']],
      output: [
        ['send', 'k', [0, 1]],
        ['poll', { k: [[0, 1]] }],
      ],
    };
    expect(found(check(script(own)))).toEqual([
      {
        type: 'precommitted-read',
        message: "key k: process 0's txn (op 0) polled 1, which it had sent itself and not yet committed",
        ops: [0],
      },
    ]);
    // What is no transaction may.
    expect(check(script({ ...own, f: 'send' })).valid).toBe(true);
  });

  it('unwritten-message: a message is never polled before it is sent', () => {
    const result = check(script(poll(1, [0, 'a']), send(0, [0, 'a'])));
    expect(found(result)).toEqual([
      {
        type: 'unwritten-message',
        message: 'key k: process 1\'s poll (op 0) polled "a", which had not been sent',
        ops: [0, 2],
      },
    ]);
    expect(check(script(poll(1, [0, 'z']))).anomalies[0]).toMatchObject({
      type: 'unwritten-message',
      ops: [0],
    });
    expect(check(script(poll(1, [0, 'a']), send(0, [0, 'a'])), { realtime: false }).valid).toBe(true);
  });
});

describe('losses', () => {
  it('lost-write: every message before a polled one is polled too', () => {
    const result = check(script(send(0, [0, 'a'], [1, 'b']), poll(1, [1, 'b'])));
    expect(found(result)).toEqual([
      {
        type: 'lost-write',
        message:
          'key k: process 0\'s send (op 0) sent message "a", which no consumer received, although ' +
          'operation 2 polled the later message "b" at offset 1',
        ops: [0, 2],
      },
    ]);
    expect(result.anomalies[0]!.steps).toEqual([
      '"a" was committed, and is at position 0, according to operation 0.',
      'Message "b" is at position 1, and was polled.',
      'Consumers poll in order, yet no successful poll shows this message.',
    ]);
  });

  it('is unknown if an indeterminate poll may have returned the message', () => {
    const specs = script(send(0, [0, 'a'], [1, 'b']), info(poll(1)), poll(2, [1, 'b']));
    expect(check(specs)).toMatchObject({ valid: 'unknown', stats: { unsure: 1 } });
    const whole = script(send(0, [0, 'a'], [1, 'b'], [2, 'c']), info(poll(1)), poll(2, [0, 'a'], [2, 'c']));
    expect(
      check(whole)
        .anomalies.map(({ type }) => type)
        .sort(),
    ).toEqual(['int-poll-skip', 'lost-write']);
  });

  it('makes no inference from a subscribed consumer, since its group may have polled the message', () => {
    const specs = script(
      send(0, [0, 'a'], [1, 'b'], [2, 'c']),
      subscribe(2),
      poll(2, [0, 'a']),
      info(poll(1)),
      poll(2, [2, 'c']),
    );
    expect(check(specs)).toMatchObject({
      valid: 'unknown',
      stats: { unsure: 1, allowed: { 'poll-skip': 1 } },
    });
  });

  it('unseen: acknowledged messages are present after polling to the end', () => {
    const specs = script(send(0, [0, 'a'], [1, 'b']), assign(1), poll(1, [0, 'a']), poll(1));
    const result = check(specs);
    expect(found(result)).toEqual([
      {
        type: 'unseen',
        message:
          'key k: process 0\'s send (op 0) sent message "b", which no consumer received, although ' +
          'operation 6 polled to the end',
        ops: [0, 2, 6],
      },
    ]);
    expect(result.anomalies[0]!.steps).toEqual([
      '"b" was acknowledged to operation 0.',
      'After the last send, operation 6 polled, with the key assigned by operation 2, and received nothing more.',
      'No successful poll shows the message.',
    ]);
    // The fault is not over when the consumer polls, or never.
    expect(check(specs, { faults: [faultOf(0, 61)] }).valid).toBe('unknown');
    expect(check(specs, { faults: [faultOf(0, null)] }).valid).toBe('unknown');
    expect(check(specs, { faults: [faultOf(0, 50)] }).valid).toBe(false);
    expect(check(specs, { realtime: false }).valid).toBe('unknown');
  });

  it('is unknown for keys that were not polled to the end', () => {
    const result = check(script(send(0, [0, 'a'], [1, 'b']), assign(1), poll(1, [0, 'a'])));
    expect(result).toMatchObject({ valid: 'unknown', anomalies: [] });
    expect(result.summary).toBe(
      "1 of the committed messages were never polled, and no consumer's polls show whether they are lost",
    );
  });
});

describe('is unknown for', () => {
  it('a history in which nothing was polled', () => {
    expect(check(script(send(0, [0, 'a']))).summary).toBe(
      'no message was polled, so there is nothing to check',
    );
    expect(check(script(send(0, [0, 'a']), info(poll(1)))).valid).toBe('unknown');
  });

  it('a value that is sent twice to a key', () => {
    expect(check(script(send(0, [0, 'a']), send(1, [1, 'a']))).summary).toBe(
      'operation 2 sends "a" to key k, which was sent there before, so the two cannot be distinguished',
    );
  });

  it('malformed operations', () => {
    expect(check(script({ process: 0, f: 'poll', value: null, output: 7 })).summary).toBe(
      'operation 0, a poll, has the value 7, which is not a list of sends and polls',
    );
    expect(check(script({ process: 0, f: 'send', value: [['r', 1, null]] })).summary).toBe(
      'operation 0, a send, holds ["r",1,null], which is not a well-formed send, poll or rebalance',
    );
    expect(check(script({ process: 0, f: 'assign', value: 7 })).summary).toBe(
      'operation 0, an assign, takes 7, which is neither a list of keys nor {keys, seek}',
    );
    for (const pair of [[-1, 'a'], [0.5, 'a'], ['x', 'a'], [0], 7, [0, []]]) {
      expect(check(script({ ...poll(0), output: [['poll', { k: [pair] }]] })).valid).toBe('unknown');
    }
  });

  it('an invalid option', () => {
    expect(() => plugin.create({ allow: ['no-such-anomaly'] })).toThrow(
      'option "allow" of checker log must be names of its anomalies, or none, not "no-such-anomaly"',
    );
    expect(() => plugin.create({ allow: 7 })).toThrow(BadInputError);
    expect(plugin.create({ allow: 'G1a,duplicate' }).name).toBe('log');
  });
});

describe('suggestion', () => {
  it('is suggested for sends and polls', () => {
    const suggests = (...steps: readonly Step[]) => plugin.suggest!(historyOf(script(...steps)));
    expect(suggests(assign(0), send(0, [0, 'a']), poll(1))).toEqual({});
    expect(suggests(assign(0))).toBeUndefined();
    expect(suggests({ process: 0, f: 'send', value: 'hello' })).toBeUndefined();
    expect(suggests({ process: 0, f: 'txn', value: [['r', 1, null]] })).toBeUndefined();
    expect(suggests(send(0, [0, 'a']), { process: 0, f: 'write', value: 1 })).toBeUndefined();
  });
});

it('agrees with the definition', () => expectAgreement(fuzz, { runs: 500 }));
