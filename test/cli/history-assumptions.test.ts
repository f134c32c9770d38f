/** What a check assumes about a file is tested against the file's values, whatever its columns are called. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { wordsOf } from '../../src/core/escaping/shell-word.ts';
import { scaled } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import { csvText } from './recorders.ts';
import { type Draw, SIMULATIONS, UNRELATED, withColumns } from './simulated-logs.ts';

const csv = (...rows: string[]) => `${rows.join('\n')}\n`;
const jsonLines = (records) => csv(...records.map((each) => JSON.stringify(each)));
const inTurn = (...records) =>
  jsonLines(
    records.map((each, i) => ({ client: i % 2, key: 'k', start: 20 * i, end: 20 * i + 10, ...each })),
  );

async function check(history: string, options = '') {
  const user = new InProcessUser({ history });
  const run = async (words: string[]) =>
    JSON.parse((await user.runHere([...words, '--no-report', '--json'])).stdout);
  const result = await run(['check', 'history', ...wordsOf(options)]);
  // Every command that is offered must give the verdict that is promised for it.
  for (const { valid, command } of result.alternatives ?? [])
    expect((await run(wordsOf(command).slice(3))).valid, `${command}\n${history}`).toBe(valid);
  return result;
}

async function verdict(history: string, options = '') {
  const { valid, error } = await check(history, options);
  return error?.message ?? valid;
}

/** The verdict is unknown, and these options are offered for this verdict. */
async function expectChoice(history: string, options: string, valid: boolean) {
  const result = await check(history);
  expect(result.valid, JSON.stringify(result.error ?? result.reasons)).toBe('unknown');
  expect(result.alternatives).toContainEqual({ valid, command: expect.stringContaining(options) });
}

describe('times', () => {
  const staleRead = (...times: string[]) =>
    csv(
      'worker,cmd,val,began,over',
      ...['a,write,1', 'b,write,2', 'c,read,1'].map((row, i) => `${row},${times[i]}`),
    );
  const named = (text: string) => text.replace('began,over', 'start,end');

  it('that order nothing prove nothing', async () => {
    const rounded = named(staleRead('1.8E+9,1.8E+9', '1.8E+9,1.8E+9', '1.8E+9,1.8E+9'));
    await expectChoice(rounded, '--sequential yes', false);
    await expectChoice(rounded.replace('read,1', 'read,2'), '--sequential yes', true);
    expect(await verdict(rounded.replace('read,1', 'read,3'), '-o anyInit=false')).toBe(false);
  });

  it('that are rounded to two values prove nothing', async () => {
    const rows = Array.from({ length: 30 }, (_, i) => `${i % 3},write,${i},${i < 9 ? '5,5' : '6,6'}`);
    await expectChoice(csv('client,op,value,start,end', ...rows, '0,read,28,6,6'), '--sequential yes', false);
  });

  it('do not hide the order of the rows if they are one equal timestamp', async () => {
    const text = csv('client,op,value,ts', '0,write,1,7', '1,write,2,7', '2,read,1,7');
    expect(await verdict(text, '--sequential yes')).toBe(false);
  });

  it.each([
    [['9:15:00.5,9:15:01', '9:15:02,9:15:03', '9:15:04,9:15:05'], false],
    [['9:15:00.5,9:15:01', '9:15:02,9:15:06', '9:15:04,9:15:05'], true],
    [['23:59:58,23:59:59', '23:59:59.5,00:00:01', '00:00:02,00:00:03'], false],
    [['00:00:02,00:00:03', '23:59:58,23:59:59', '00:00:04,00:00:05'], true],
    [['08:00:00,08:00:01', '14:00:00,14:00:01', '21:00:00,21:00:01'], false],
  ])('of a clock are read: %j', async (times, valid) => {
    expect(await verdict(staleRead(...times))).toBe(valid);
    expect(await verdict(named(staleRead(...times)))).toBe(valid);
  });

  it.each([
    ['11:59:58 AM', '11:59:59.5 AM', '12:00:00 PM', '12:00:01 PM', '1:00:00 PM', '1:00:01 PM'],
    ['11:59:58 pm', '11:59:59.5 pm', '12:00:00 am', '12:00:01 am', '12:00:02 am', '12:00:03 am'],
    ['1/31/27 11:58 PM', '1/31/27 11:59 PM', '2/1/27 0:00', '2/1/27 0:01', '2/1/27 0:02', '2/1/27 0:03'],
    [1, 2, 3, 4, 5, 6].map((day) => `0${day}.03.2027 10:00:00`),
    ['09:58.5', '09:59.5', '10:00.0', '10:00.1', '10:00.2', '10:00.3'],
  ])('of a spreadsheet are read: %s', async (a, b, c, d, e, f) => {
    expect(await verdict(named(staleRead(`${a},${b}`, `${c},${d}`, `${e},${f}`)))).toBe(false);
    expect(await verdict(named(staleRead(`${a},${b}`, `${c},${f}`, `${d},${e}`)))).toBe(true);
  });

  it('of a spreadsheet are rejected if they leave the order open', async () => {
    const instants = (...times: string[]) => named(staleRead(...times.map((time) => `${time},${time}`)));
    expect(await verdict(instants('59:58.0', '59:59.0', '00:01.0'))).toContain('with its hour');
    const days = ['11', '12', '13'].map((day) => `${day}/04/2027 10:00`);
    expect(await verdict(instants(...days))).toContain('may be swapped');
  });

  it('in whole seconds widen the calls, but do not hide the order of a client', async () => {
    const history = (...rows: string[]) =>
      csv('client,op,value,ts,took_ms', ...rows.map((row, i) => `${row},1800000000,${1.5 + i}`));
    await expectChoice(history('0,write,1', '1,read,2', '2,write,2'), 'took_ms --sequential no', true);
    expect(await verdict(history('0,write,1', '0,write,2', '0,read,1', '1,read,2'))).toBe(false);
  });

  it('get advice that names the likely duration, with all that it needs', async () => {
    const history = (header: string, times: number[]) =>
      csv(
        header,
        ...['1,write,1', '2,write,2', '9,read,1'].map((row, i) => `${row},${1.8e9 + times[i]!},2.${i + 1}`),
      );
    const advice = async (text: string) => (await check(text)).notes.join();
    expect(await advice(history('n,op,value,ts,z', [0, 5, 6]))).toMatch(/duration=z.*process=NAME/);
    expect(await advice(history('client,op,value,y,z', [0, 5, 6]))).toContain('time=y,duration=z');
    expect(await advice(history('client,op,value,ts,z_ms', [0, 0, 0]))).toContain('z_ms --sequential no');
    const { reasons } = await check(history('client,op,value,ts,z', [0, 5, 7]), '--fields duration=z');
    expect(reasons[0]).toContain('duration=z:ms');
  });

  it('may have durations with units in their cells', async () => {
    const history = (took: string) =>
      csv(
        'client,op,value,ts,took',
        '0,write,1,1800000000.1,80µs',
        `1,write,2,1800000000.5,${took}`,
        '2,read,1,1800000002.5,1.5ms',
      );
    expect(await verdict(history('900ms'), '--fields start=ts,duration=took')).toBe(false);
    expect(await verdict(history('1m2.5s'), '--fields start=ts,duration=took')).toBe(true);
  });

  it('of a clock pass midnight late in a file of events', async () => {
    const events = Array.from({ length: 1200 }, (_, i) => ({
      type: i % 2 ? 'ok' : 'invoke',
      process: 0,
      f: i < 1198 ? 'write' : 'read',
      value: i < 1198 ? i >> 1 : i % 2 ? 598 : null,
      time: new Date(86_400_000 - 1100 + i).toISOString().slice(11, 23),
    }));
    expect(await verdict(jsonLines(events))).toBe(true);
  });

  it('may be in a column of any name, in another order than the rows', async () => {
    const rows = ['0,write,1,23:59:57', '0,read,1,00:00:01', '1,write,2,23:59:59'];
    await expectChoice(csv('client,op,value,when', ...rows), '--fields time=when', false);
  });

  it('are rejected if their day or their notation is unknown', async () => {
    const spread = staleRead('01:00:00,01:00:01', '14:00:00,14:00:01', '14:00:02,14:00:03');
    expect(await verdict(named(spread))).toContain('on which day');
    expect(await verdict(named(staleRead('1s,2s', '3s,4s', '5s,6s')))).toContain('"2s" cannot be read');
    const local = staleRead(...[1, 3, 5].map((s) => `Mar 5 10:00:0${s},Mar 5 10:00:0${s + 1}`));
    expect(await verdict(local)).toMatch(
      /"began", "over" may hold the times.*"Mar 5 10:00:01" cannot be read/,
    );
  });
});

describe('a client that overlaps its calls', () => {
  const pipelined = (origin: number) =>
    csv(
      'thread,op,value,out,in',
      ...[
        ['write,4', 100, 800],
        ['read,', 120, 300],
        ['read,4', 900, 950],
      ].map(([call, from, to]) => `0,${call},${origin + Number(from)},${origin + Number(to)}`),
    );

  it('has its times read, or asked about if they may be other numbers', async () => {
    expect(await verdict(pipelined(1.8e12))).toBe(true);
    await expectChoice(pipelined(0), '--fields start=out,end=in', true);
  });

  it('has its durations asked about', async () => {
    const rows = ['0,write,4,1800000000100,700', '0,read,,1800000000120,30', '0,read,4,1800000000900,50'];
    await expectChoice(csv('client,op,value,ts,took_ms', ...rows), 'duration=took_ms', true);
  });

  it('does not order its calls that touch', async () => {
    const history = (end: number) =>
      csv('client,op,value,start,end', `0,write,1,0,${end}`, '0,read,1,3,5', '0,write,2,6,8', '0,read,1,8,9');
    expect(await verdict(history(4))).toBe(true);
    expect(await verdict(history(2))).toBe(false);
  });
});

describe('one record for each statement', () => {
  const header = 'session,op,key,value,start,end,unit';
  const skew = [
    'a,put,p,1,0,1,u0',
    'a,put,q,2,2,3,u0',
    'a,get,p,1,10,11,u1',
    'b,get,q,2,12,13,u2',
    'a,put,q,3,14,15,u1',
    'b,put,p,4,16,17,u2',
  ];

  it('may be transactions if an id groups them', async () => {
    await expectChoice(csv(header, ...skew), '--fields transaction=unit', false);
    const options = '--fields transaction=unit --consistency-models snapshot-isolation';
    expect(await verdict(csv(header, ...skew), options)).toBe(true);
  });

  it('may be transactions that each client counts for itself', async () => {
    const rows = [
      'a,put,p,1,0,1,1',
      'a,get,p,1,10,11,2',
      'b,get,p,1,12,13,1',
      'a,put,p,3,14,15,2',
      'b,put,p,4,16,17,1',
    ];
    await expectChoice(csv(header, ...rows), '--fields transaction=unit', false);
  });

  const script = (...steps: string[]) =>
    csv('session,op,key,value,start,end', ...steps.map((step, i) => `${step},${2 * i},${2 * i + 1}`));
  const lostUpdate = (last: string) =>
    script(
      'a,put,p,1',
      'a,BEGIN,,',
      'b,BEGIN,,',
      'a,get,p,1',
      'b,get,p,1',
      'a,put,p,2',
      'a,COMMIT,,',
      'b,put,p,3',
      last,
    );

  it('are transactions if records commit them', async () => {
    expect(await verdict(lostUpdate('b,COMMIT,,'))).toBe(false);
    expect(await verdict(lostUpdate('b,ROLLBACK,,'))).toBe(true);
    expect(await verdict(lostUpdate('c,get,p,2'))).toBe(true);
  });

  it('need no clients', async () => {
    const anonymous = skew.map((row) => row.slice(2));
    const columns = 'op,key,value,start,end,unit';
    await expectChoice(csv(columns, ...anonymous), '--fields transaction=unit', false);
    const commits = ['commit,,,4,5,u0', 'commit,,,18,19,u1', 'commit,,,20,21,u2'];
    expect(await verdict(csv(columns, ...anonymous, ...commits))).toBe(false);
  });

  it('show a read of an aborted write', async () => {
    const { anomalies } = await check(script('a,put,p,1', 'b,get,p,1', 'b,commit,,', 'a,abort,,'));
    expect(anomalies.map(({ type }) => type)).toContain('G1a');
  });

  it('are grouped as events too', async () => {
    const events = skew.flatMap((row) => {
      const [process, f, key, value, , , unit] = row.split(',');
      return ['invoke', 'ok'].map((type) => ({
        type,
        process,
        f,
        key,
        unit,
        value: f === 'get' && type === 'invoke' ? null : value,
      }));
    });
    await expectChoice(jsonLines(events), '--fields transaction=unit', false);
  });
});

describe('a transaction id', () => {
  const lostUpdate = (first: number, second: number) => [
    `${first},get,p,1`,
    `${second},get,p,1`,
    `${first},put,p,8`,
    `${second},put,p,9`,
  ];
  const timed = (header: string, rows: string[]) =>
    csv(`${header},op,key,value,start,end`, ...rows.map((row, i) => `${row},${2 * i},${2 * i + 1}`));

  it('is found if all threads have one process, or if each client has one transaction', async () => {
    const rows = ['5,put,p,1', ...lostUpdate(7, 6)];
    await expectChoice(
      timed(
        'pid,unit',
        rows.map((row) => `99,${row}`),
      ),
      'transaction=unit',
      false,
    );
    await expectChoice(
      timed(
        'pid,unit',
        rows.map((row) => `1${row[0]},${row}`),
      ),
      'transaction=unit',
      false,
    );
  });

  it('is not split between the threads of a pool', async () => {
    const pooled = (...rows: string[]) =>
      timed(
        'thread,unit',
        ['5,put,p,1', ...rows].map((row, i) => `${'aabcdab'[i]},${row}`),
      );
    const text = pooled(...lostUpdate(7, 6));
    await expectChoice(text, 'transaction=unit,process=', false);
    await expectChoice(pooled(...lostUpdate(7, 6), '6,commit,,', '7,commit,,'), 'unit,process=', false);
    expect(await verdict(text, '--fields transaction=unit')).toBe('unknown');
    const { notes } = await check(text, '--fields transaction=unit,process=thread');
    expect(notes.join()).toContain('several clients share an id');
  });

  it('is not a server that clients share by chance', async () => {
    const rows = ['a,s,put,p,1', 'b,t,get,p,1', 'c,u,get,p,1', 'a,t,put,p,2', 'b,u,put,p,3', 'c,t,get,p,3'];
    expect(await verdict(timed('client,unit', rows))).toBe(true);
  });

  it.each([
    ['single writes', (i: number) => 100 + i, 1100, 0],
    ['one transaction', () => 100, 1100, 1100],
    ['many writes', (i: number) => 100 + i, 9990, 0],
  ])('is found after a load of %s', async (_, idOf, loaded, verified) => {
    const load = Array.from({ length: loaded }, (_, i) => `0,${idOf(i)},put,${i === 0 ? 'p' : `q${i}`},1`);
    const checks = Array.from({ length: verified }, (_, i) => `0,${50_000 + i},get,q1,1`);
    const rows = [...load, ...lostUpdate(1, 2).map((row) => `${row[0]},${row}`), ...checks];
    await expectChoice(timed('client,unit', rows), 'transaction=unit', false);
  });
});

it('finds transactions by the numbers of their statements, but not by those of attempts', async () => {
  const history = (...rows: string[]) =>
    csv('client,n,op,key,value,start,end', ...rows.map((row, i) => `${row},${2 * i},${2 * i + 1}`));
  const skew = history(
    'a,0,put,p,1',
    'a,1,put,q,2',
    'a,0,get,p,1',
    'b,0,get,q,2',
    'a,1,put,q,3',
    'b,1,put,p,4',
  );
  await expectChoice(skew, '--fields statement=n', false);
  expect(await verdict(skew, '--fields statement=n --consistency-models snapshot-isolation')).toBe(true);
  const retries = history(
    'a,1,put,p,1',
    'b,1,get,p,1',
    'a,1,put,p,2',
    'b,2,get,p,2',
    'b,1,get,p,2',
    'b,2,get,p,2',
  );
  expect(await verdict(retries)).toBe(true);
});

describe('a column that marks refused writes', () => {
  const history = (marks: unknown[], more = {}) =>
    inTurn(
      ...[
        ['put', 1],
        ['put', 2],
        ['get', 1],
        ['put', 3],
        ['put', 4],
        ['get', 3],
        ['put', 5],
        ['get', 5],
      ].map(([op, value], i) => ({ op, value, ...more, z: marks[i] })),
    );

  it.each([
    [[0, 9, 0, 0, 14, 0, 0, 0], 'z:9+14'],
    [[2, 0, 0, 3, 0, 0, 3, 0], 'z:0'],
    [['00000', '40P01', '00000', '00000', '40P01', '00000', '00000', '00000'], 'z:40P01'],
    [[null, 1, null, null, 1], 'z:1'],
    [[1, null, null, 1, null, null, 1], 'z:'],
  ])('is found by the writes that no read returns: %j', async (marks, field) => {
    await expectChoice(history(marks), `unacknowledged=${field}`, true);
    await expectChoice(history(marks, { status: 'ok' }), `unacknowledged=${field}`, true);
  });

  it.each([
    ['marks only one of the lost writes', [0, 9, 0, 0, 0, 0, 0, 0]],
    ['also marks a read with a result', [0, 9, 0, 0, 9, 9, 0, 0]],
    ['has a new value in each row', [11, 12, 13, 14, 15, 16, 17, 18]],
  ])('is no excuse if it %s', async (_, marks) => {
    expect(await verdict(history(marks))).toBe(false);
  });

  it.each([null, 0, -1])('may have %j where each accepted write has a value of its own', async (none) => {
    const rounds = Array.from({ length: 12 }, (_, i) => [
      { op: 'put', value: `a${i}`, z: 70 + i },
      { op: 'put', value: `b${i}`, z: none, client: 2 },
      { op: 'get', value: `a${i}`, z: 900 + i },
    ]);
    await expectChoice(inTurn(...rounds.flat()), `unacknowledged=z:${none ?? ''}`, true);
  });

  it('is explained if it may also be a TTL', async () => {
    const calls =
      history([0, 9, 0, 0, 9, 0, 0, 0]) +
      jsonLines([{ client: 2, key: 'j', op: 'get', start: 0, end: 1, z: 0 }]);
    expect((await check(calls)).notes.join()).toMatch(/were refused.*expire/);
  });

  it('needs its values in the option', async () => {
    expect(await verdict(history([0, 9]), '--fields unacknowledged=z')).toContain('as in code:3+14');
  });

  it('gets advice that takes only its usual value as success, if it is a status', async () => {
    const text = history([7, 1, 7, 7, 1, 7, 7, 7]).replaceAll('"z"', '"status"');
    expect(await verdict(text)).toContain('--outcomes 1=info,7=ok');
    expect(await verdict(text, '--outcomes 7=ok,1=info')).toBe(true);
  });

  it('may hold the results of the reads too', async () => {
    const replies = (refusal: string, last: string) =>
      inTurn(
        { op: 'put', value: 'a', said: 'OK' },
        { op: 'put', value: 'b', said: 'OK' },
        { op: 'put', value: 'c', said: refusal },
        { op: 'get', said: 'ERR loading' },
        { op: 'get', said: last },
      );
    for (const options of ['', '--fields output=said']) {
      expect(await verdict(replies('ERR no space', 'b'), options)).toBe(true);
      expect(await verdict(replies('ERR no space', 'a'), options)).toBe(false);
    }
    await expectChoice(replies('READONLY', 'b'), 'unacknowledged=said:READONLY', true);
  });
});

describe('a part of the key', () => {
  const history = (cells: unknown[]) =>
    inTurn(
      ...[
        ['put', 1],
        ['put', 2],
        ['get', 1],
        ['put', 3],
        ['get', 2],
        ['get', 3],
      ].map(([op, value], i) => ({
        op,
        value,
        z: cells[i],
      })),
    );

  it('is found by the reads that it explains', async () => {
    await expectChoice(history(['p', 'q', 'p', 'p', 'q', 'p']), 'key=key+z', true);
    await expectChoice(history([4, 5, 4, 4, 5, 4]), 'key=key+z', true);
  });

  it('is not the revision of a value', async () => {
    expect(await verdict(history([7, 8, 7, 9, 8, 9]))).toBe(false);
  });

  it('is not the client, and nor is a run', async () => {
    const rows = ['p,put,1,10', 'p,get,1,30', 'q,put,2,20', 'q,get,2,40'].map((row) =>
      row.replace(/\d+$/, (time) => `${1.8e12 + Number(time)},k,0,${row.length}`),
    );
    const { alternatives, notes } = await check(csv('who,op,value,ts,key,a,b', ...rows));
    expect(alternatives.map(({ command }) => command).join()).not.toMatch(/key=|run=/);
    expect(notes.join()).toContain('--fields duration=b');
  });
});

describe('several runs in one file', () => {
  const trials = (last: string) =>
    csv(
      'key,client,op,value,start,end,trial',
      ...['0,write,1', '1,read,1', '0,write,2', '1,read,', '0,write,1', `1,read,${last}`].map((row, i) => {
        const start = 10 * i;
        return `k,${row},${start},${start + 5},${i < 3 ? 'red' : 'blue'}`;
      }),
    );

  it('may each start empty', async () => {
    await expectChoice(trials('1'), '--fields run=trial', true);
    expect(await verdict(trials(''), '--fields run=trial')).toBe(false);
  });

  it('show the defect of a run, and not its empty start', async () => {
    const { valid, notes, reasons } = await check(trials(''));
    expect(valid).toBe(false);
    expect(notes.join()).toContain('those of run blue');
    expect(reasons[0]).toContain('write of 1 had completed');
  });

  it('do not excuse each other if their clocks restart', async () => {
    const rows = [
      '0,write,1,0,5,A',
      '0,write,2,10,15,A',
      '1,read,1,20,25,A',
      '0,write,1,12,18,B',
      '1,read,1,19,22,B',
    ];
    await expectChoice(csv('client,op,value,start,end,trial', ...rows), '--fields run=trial', false);
  });

  it('may be sorted by times that restart', async () => {
    const run = (trial: string, [first, second]: number[], delay: number) =>
      [`0,write,${first}`, `1,read,${first}`, `0,write,${second}`, `1,read,${second}`].map((row, i) => ({
        row: `${row},${10 * i + delay},${10 * i + delay + 5},${trial}`,
        start: 10 * i + delay,
      }));
    const rows = [...run('A', [1, 2], 0), ...run('B', [2, 1], 2)].sort((a, b) => a.start - b.start);
    const text = csv('client,op,value,start,end,trial', ...rows.map(({ row }) => row));
    await expectChoice(text, '--fields run=trial', true);
  });

  it('are read as events whose times restart', async () => {
    const run = (trial: number, value: number) =>
      [
        ['invoke', 'write', value],
        ['ok', 'write', value],
        ['invoke', 'read', null],
        ['ok', 'read', value],
      ].map(([type, f, value], time) => ({ type, process: 0, f, value, time, trial }));
    expect(await verdict(jsonLines([...run(1, 5), ...run(2, 6)]))).toBe(true);
  });

  it('are no runs if one reads what another wrote', async () => {
    expect(await verdict(trials('2'))).toBe(false);
  });

  it('are not exported as one history', async () => {
    const user = new InProcessUser({ history: trials('1') });
    expect((await user.run('export history --fields run=trial')).stderr).toContain('has 2 runs');
  });
});

describe('a result in a column with an unknown name', () => {
  const write = (value, more?) => ({ op: 'put', value, ...more });
  const read = (value, more?) => ({ op: 'get', value, ...more });
  const cas = (from, to, more) => ({ op: 'cas', from, to, status: 'ok', ...more });

  it.each([
    ['outcome', (did: boolean) => did],
    ['outcome', (did: boolean) => Number(did)],
    ['error', (did: boolean) => !did],
  ])('may be the %s of a cas', async (field, flag) => {
    const ok = { status: 'ok' };
    const text = inTurn(
      write(5, ok),
      cas(9, 6, { z: flag(false) }),
      read(5, ok),
      cas(5, 7, { z: flag(true) }),
    );
    await expectChoice(text, `--fields ${field}=z`, true);
  });

  it('is the outcome of a cas if many reads show that', async () => {
    const rounds = Array.from({ length: 13 }, (_, i) => [
      cas(i, i + 1, { z: true }),
      cas(i, 100 + i, { z: false }),
      read(i + 1, { status: 'ok' }),
    ]).flat();
    expect(await verdict(inTurn(write(0, { status: 'ok' }), ...rounds))).toBe(true);
    expect(await verdict(inTurn(write(0, { status: 'ok' }), ...rounds, read(112, { status: 'ok' })))).toBe(
      false,
    );
  });

  it('may be an error that only reads have', async () => {
    const failed = (error: string) => read(undefined, { error });
    await expectChoice(
      inTurn(write('a'), read('a'), failed('nothing stored')),
      'nothingstored=absent',
      false,
    );
    const quoting = ['p', 'q', 'r', 's', 'k'].map((key) => ({ ...failed(`cannot see ${key}`), key }));
    await expectChoice(inTurn(write('a'), read('a'), ...quoting), 'readerror=absent', false);
    for (const error of ['read timed out', 'HTTP 503', 'connect ECONNREFUSED'])
      expect(await verdict(inTurn(write('a'), read('a'), failed(error)))).toBe(true);
    expect(await verdict(inTurn(write('a'), read('a'), failed('busy'), write('b', { error: 'busy' })))).toBe(
      true,
    );
    expect(await verdict(inTurn(read(null), write('a'), read('a'), failed('busy')))).toBe(true);
  });

  it.each([
    [{ result: 0 }, { result: 1 }],
    [{ n: 0 }, { n: 1 }],
    [{ had: false }, { had: true }],
  ])('may say that a delete found nothing: %j', async (none, one) => {
    const history = (count) => inTurn(write('a'), read('a'), { op: 'del', ...count }, read(null));
    await expectChoice(history(none), 'model=register', false);
    expect(await verdict(history(one))).toBe(true);
  });

  it('may say that a delete found nothing in a store with cas', async () => {
    await expectChoice(
      inTurn(write(1), cas(1, 2, {}), { op: 'del', result: 0 }),
      'model=cas-register',
      false,
    );
  });

  it('may be the error of a read without a result', async () => {
    await expectChoice(
      inTurn(write('a'), read('a'), read(null, { remark: 'socket closed' })),
      'error=remark',
      true,
    );
  });

  it("may be the missing key of a read that fails in Jepsen's form", async () => {
    const put = ['invoke :f :write :value 1', 'ok :f :write :value 1'];
    const found = ['invoke :f :read :value nil', 'ok :f :read :value 1'];
    const failed = (error: string) => [
      'invoke :f :read :value nil',
      `fail :f :read :value nil :error :${error}`,
    ];
    const edn = (...steps: string[][]) => csv(...steps.flat().map((each) => `{:process 0 :type :${each}}`));
    await expectChoice(edn(put, found, failed('not-found')), 'readerror=absent', false);
    expect(await verdict(edn(failed('not-found'), put, found))).toBe(true);
    expect(await verdict(edn(put, found, failed('no-leader')))).toBe(true);
  });

  it('is no count if a put returns 0 too', async () => {
    expect(await verdict(inTurn(write('a', { result: 0 }), read('a'), { op: 'del', result: 0 }))).toBe(true);
  });

  it.each([0, '000', -1])('is no response if it is %j among HTTP statuses', async (none) => {
    const history = (name: string, last: string) =>
      inTurn(write('a', { [name]: 204 }), write('b', { [name]: none }), read(last, { [name]: 200 }));
    for (const name of ['status', 'code'])
      for (const last of ['a', 'b']) expect(await verdict(history(name, last))).toBe(true);
    await expectChoice(history('said', 'a'), '--fields outcome=said', true);
  });

  it('is success if it is 0 among the codes of errors', async () => {
    const text = inTurn(
      write('a', { code: 0 }),
      write('b', { code: 0 }),
      write('c', { code: 503 }),
      read('a', { code: 0 }),
    );
    expect(await verdict(text)).toBe(false);
  });
});

describe('advice', () => {
  it.each(['did it work?', "it's $(fine)", '`x`', 'good, or not', 'long '.repeat(12).trim()])(
    'quotes the column %s',
    async (name) => {
      const flagged = (op, value, flag) => ({ op, value, [name]: flag });
      const text = inTurn(flagged('put', 1, true), flagged('put', 2, false), flagged('get', 1, true));
      await expectChoice(text, '--ignore-fields', false);
    },
  );

  it('starts with the meaning of an unknown status that raises no false alarm', async () => {
    const text = inTurn({ op: 'put', value: 1, status: 'ok' }, { op: 'put', value: 2, status: 'huh' });
    expect(await verdict(text)).toContain('pass --outcomes huh=info');
  });

  it('is not needed for a store with append and cas', async () => {
    const calls = [
      { op: 'append', value: 'p' },
      { op: 'cas', from: 'p', to: 'q' },
      { op: 'get', value: 'q' },
    ];
    expect(await verdict(inTurn(...calls))).toBe(true);
  });

  it('promises no valid verdict for an excerpt', async () => {
    const read = (n: number, a: number) =>
      `  T${n} = {:type :ok, :f :read, :value {:a ${a}, :b ${9 - a}}, :process ${n}, :time ${n}, :index ${n}}`;
    const { reasons } = await check(csv('Let:', read(1, 4), read(2, 5)));
    expect(reasons[0]).toContain('UNKNOWN with --checker bank');
  });

  it('is not needed for kinds of event in a column with the name of a function', async () => {
    const rows = ['0,write,in,1', '0,write,out,1', '1,read,in,', '1,read,out,1', '1,read,in,', '1,read,out,'];
    expect(await verdict(csv('client,what,command,value', ...rows))).toBe(false);
  });

  it('is not needed for kinds of event in a table without a header', async () => {
    const rows = [
      '7,write,p,10,in,1',
      '7,write,p,11,out,1',
      '8,write,q,12,in,2',
      '7,read,p,13,in,',
      '8,write,q,14,out,2',
    ];
    expect(await verdict(csv(...rows, '7,read,p,15,out,1'))).toBe(true);
    expect(await verdict(csv(...rows, '7,read,p,15,out,2'))).toBe(false);
  });

  it('is not needed for a first transaction without a client and a start', async () => {
    const history = (seen: number) =>
      jsonLines([
        { steps: [['w', 'k', 1]] },
        {
          client: 3,
          start: 0,
          end: 1,
          steps: [
            ['r', 'k', 1],
            ['w', 'k', 2],
          ],
        },
        { client: 4, start: 2, end: 3, steps: [['r', 'k', seen]] },
      ]);
    expect(await verdict(history(2))).toBe(true);
    expect(await verdict(history(1))).toBe(false);
  });

  it('names the option with which Knossos reads nil', async () => {
    const edn = [
      'invoke :f :write :value 1',
      'ok :f :write :value 1',
      'invoke :f :read :value nil',
      'ok :f :read :value nil',
      'invoke :f :read :value nil',
      'ok :f :read :value 1',
    ];
    const text = csv(...edn.map((each) => `{:process 0 :type :${each}}`));
    expect((await check(text)).notes.join()).toContain('-o nilReads=unknown');
    expect(await verdict(text, '-o nilReads=unknown')).toBe(true);
  });
});

it('shows the witness of the reading that explains most of the history', async () => {
  const at = (doc, op, value) => ({ key: undefined, doc, op, value });
  const start = [
    at('p', 'put', 1),
    at('q', 'put', 2),
    at('p', 'get', 1),
    at('p', 'put', 3),
    at('q', 'put', 4),
  ];
  const { valid, anomalies } = await check(inTurn(...start, at('p', 'get', 1), at('q', 'get', 2)));
  expect(valid).toBe(false);
  expect(anomalies.map(({ message }) => message.slice(0, 6))).toEqual(['key p:', 'key q:']);
});

describe('a file with unrelated columns', () => {
  /**
   * Each call takes effect at an instant inside its interval. The defect is a read of the first value at the
   * end.
   */
  function simulated(random: Draw, hasDefect: boolean) {
    const state = new Map<string, string>();
    const calls = Array.from({ length: 40 }, (_, i) => {
      const [key, at] = [`k${i < 2 ? 0 : random(2)}`, 1.8e12 + 100 * i];
      const op = i < 2 ? 'put' : ['put', 'put', 'get', 'get', 'get', 'delete'][random(6)];
      if (op === 'put') state.set(key, `v${i}`);
      if (op === 'delete') state.delete(key);
      return {
        client: i % 3,
        op,
        key,
        value: state.get(key) ?? null,
        start: at - random(140),
        end: at + 1 + random(140),
      };
    });
    const late = { ...calls[0]!, op: 'get', start: 1.8e12 + 5000, end: 1.8e12 + 5010 };
    return hasDefect ? [...calls, late] : calls;
  }

  const LAYOUTS: Record<string, (calls) => object[]> = {
    calls: (calls) => calls,
    statuses: (calls) => calls.map((call) => ({ ...call, status: 'ok' })),
    byClient: (calls) => calls.toSorted((a, b) => a.client - b.client),
    events: (calls) =>
      calls
        .flatMap(({ start, end, ...call }) => [
          { ...call, type: 'invoke', time: start, value: call.op === 'get' ? null : call.value },
          { ...call, type: 'ok', time: end },
        ])
        .sort((a, b) => a.time - b.time),
  };

  it('keeps its verdict, under any names', async () => {
    const file = fc.record({
      numbers: fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }),
      hasDefect: fc.boolean(),
      layout: fc.constantFrom(...Object.keys(LAYOUTS)),
      kinds: fc.subarray(Object.keys(UNRELATED), { minLength: 1 }),
      names: fc.shuffledSubarray([...Object.keys(UNRELATED), 'txn', 'run', 'removed'], { minLength: 16 }),
      isRenamed: fc.boolean(),
    });
    const fileCount = scaled(60, 1500);
    let openCount = 0;
    const keepsVerdict = fc.property(
      file,
      async ({ numbers, hasDefect, layout, kinds, names, isRenamed }) => {
        const random = (bound: number) => numbers.next().value % bound;
        const calls = simulated(random, hasDefect).map((call, row) => ({
          ...call,
          ...Object.fromEntries(
            kinds.map((kind, i) => [isRenamed ? names[i] : kind, UNRELATED[kind]!(call, row, random)]),
          ),
        }));
        const { valid, alternatives = [], reasons, error } = await check(jsonLines(LAYOUTS[layout]!(calls)));
        const isOpen = valid === 'unknown';
        if (isOpen) openCount++;
        const verdicts = isOpen ? alternatives.map((each) => each.valid) : [valid];
        expect(verdicts, error?.message ?? reasons[0]).toContain(!hasDefect);
      },
    );
    await fc.assert(keepsVerdict, { seed: 1, numRuns: fileCount, endOnFailure: true });
    // A permutation test at the level of 2 % must take some random columns for a part of the key.
    expect(openCount / fileCount).toBeLessThanOrEqual(0.02);
  });
});

/** Calls one after another, each as `client,op,key,value` and the further columns. */
const log = (columns: string, rows: string) =>
  csv(
    `start,end,client,op,key,value,${columns}`,
    ...rows
      .trim()
      .split(/\s+/)
      .map((row, i) => `${10 * i},${10 * i + 5},${row}`),
  );

describe('a wrong read that only a part of the key shows', () => {
  /** Each value is read back, by another client. The last read returns the value of another cell. */
  const readBacks = (cellOf: (round: number) => string, lastCell: string) =>
    Array.from({ length: 12 }, (_, i) => {
      return `${i % 2},put,k,v${i},${cellOf(i)} 2,get,k,v${i},${i < 11 ? cellOf(i) : lastCell}`;
    }).join(' ');
  const fields = (round: number) => 'pqrqprrpqprq'[round]!;

  it('is found by the reads that keep to their cell', async () => {
    await expectChoice(log('z', readBacks(fields, 'p')), 'key=key+z', false);
    expect(await verdict(log('z', readBacks(fields, 'q')))).toBe(true);
  });

  it('is found in a file without another key', async () => {
    const keyless = log('z', readBacks(fields, 'p')).replace('key,', '').replaceAll(',k,', ',');
    await expectChoice(keyless, 'key=z', false);
  });

  it('may have found nothing after the delete of another cell', async () => {
    await expectChoice(log('z', `${readBacks(fields, 'q')} 0,delete,k,,q 1,get,k,,p`), 'key=key+z', false);
  });

  it.each([
    ['a batch', (round: number) => `b${round >> 2}`],
    ['a leader', (round: number) => 'pqp'[round >> 2]!],
    ['an iteration', (round: number) => `i${round}`],
  ])('is not suspected of %s', async (_, cellOf) => {
    expect(await verdict(log('z', readBacks(cellOf, 'q')))).toBe(true);
  });
});

describe('the result of a delete', () => {
  it.each([
    ['result', 'a,put,k,v, b,get,k,v, a,delete,k,,1 b,delete,k,,1'],
    ['result', 'a,set,k,v,OK b,get,k,v,v a,del,k,,true b,del,j,,false b,del,k,,true'],
    ['rows', 'a,write,k,v,1 b,read,k,v,1 a,delete,k,,1 b,read,k,,0 b,delete,k,,1'],
    ['found', 'a,put,k,v, b,get,k,v,true a,delete,k,,true b,delete,k,,true'],
    ['result', 'a,append,k,v, b,get,k,v, a,delete,j,,0 a,delete,i,,1'],
    ['z', 'a,put,k,v,- b,get,k,v,- a,del,k,1,- b,del,k,1,-'],
    ['result', 'a,set,k,v, b,get,k,v, a,del,k,,0 b,get,k,,'],
    ['result', 'a,put,k,v,true b,get,k,v,v a,delete,k,,false b,get,k,v,v'],
    ['result', 'a,set,k,v,OK b,get,k,,v a,del,k,,0 b,get,k,,'],
    ['result', 'a,set,k,v,OK b,get,k,,v a,del,k,,1 b,del,k,,1'],
    ['z', 'a,append,k,v, b,get,k,v, a,delete,k,,0'],
  ])('must fit the state of its key: %s in %s', async (column, rows) => {
    await expectChoice(log(column, rows), 'check history', false);
  });

  it('is checked in events too', async () => {
    const events = [
      ['put', 'v'],
      ['get', 'v'],
      ['delete', 0],
      ['delete', 1],
    ].flatMap(([f, value], i) => [
      { type: 'invoke', process: i, f, key: 'kkji'[i], value: f === 'put' ? value : null },
      { type: 'ok', process: i, f, key: 'kkji'[i], value },
    ]);
    await expectChoice(jsonLines(events), 'model=register', false);
  });

  it('is named in the witness', async () => {
    const text = log('result', 'a,put,k,v, a,delete,k,,1 b,delete,j,,0 b,delete,k,,1');
    expect((await check(text, '--model register')).reasons[0]).toContain('found a value to delete');
  });

  it.each([
    ['result', 'a,set,k,v,OK b,get,k,,v a,del,k,,1 b,get,k,,'],
    ['result', 'a,set,k,v,OK b,get,k,,v a,del,k,,true b,del,k,,false'],
    ['z', 'a,put,k,v,- b,get,k,v,- a,del,k,1,- b,del,k,0,-'],
  ])('keeps a correct history valid: %s in %s', async (column, rows) => {
    expect(await verdict(log(column, rows))).toBe(true);
  });

  it.each([
    ['result', 'a,put,k,v,true b,get,k,v,v a,delete,k,,true b,delete,k,,true'],
    ['attempt', 'a,put,k,v,1 b,get,k,v,1 a,delete,k,,1 b,delete,k,,1 b,get,k,,1'],
  ])('is not what every call has: %s in %s', async (column, rows) => {
    expect(await verdict(log(column, rows))).toBe(true);
  });
});

describe('transactions on a pool of connections', () => {
  it.each([
    'a,put,x,1,t0 b,get,x,1,t1 c,get,x,1,t2 a,put,x,2,t1 c,get,x,2,t1 b,put,x,3,t2 a,get,x,3,t2',
    'a,put,x,1,t0 b,get,x,1,t1 c,get,x,1,t2 a,put,x,2,t1 b,put,x,3,t2 a,get,x,3,t3 c,get,x,3,t4',
    'a,put,x,1,t0 b,get,x,1,t1 b,get,x,1,t2 b,put,x,2,t1 b,put,x,3,t2 c,get,x,3,t3',
  ])('are found among few rows: %s', async (rows) => {
    await expectChoice(log('z', rows), 'transaction=z', false);
  });

  it('may have any shape if their ids are short-lived', async () => {
    const pairs = Array.from({ length: 4 }, (_, i) => {
      const [s, t] = [`s${i}`, `t${i}`];
      const [x, y] = [`x${i}`, i < 3 ? `y${i}` : `x${i}`];
      const reads = `c,get,${x},,${s} a,get,${y},,${t}`;
      return `a,put,p${i},1,${s} b,put,q${i},2,${t} ${reads} b,put,${x},3,${s} c,put,${y},4,${t}`;
    });
    await expectChoice(log('z', pairs.join(' ')), 'transaction=z,process=', false);
  });
});

describe('the options that read a correct file', () => {
  const overlapping = ['0,put,1,0,20', '1,put,2,100,350', '0,get,1,150,15', '0,get,2,600,10'].map((row) =>
    row.replace(/\d+(?=,\d+$)/, (time) => String(1.8e12 + Number(time))),
  );

  it('are a command if the hint names them', async () => {
    await expectChoice(csv('client,op,value,ts,z', ...overlapping), 'duration=z', true);
  });

  it('are a command if another reading has ignored their column', async () => {
    const rows = overlapping.map((row, i) => `${row},${[739, 563, 174, 184][i]}`);
    await expectChoice(csv('client,op,value,ts,z,bytes', ...rows), 'duration=z', true);
  });

  it('may join two columns of the key', async () => {
    const rows = 'a,put,1,p,1 a,put,2,q,1 a,put,3,p,2 a,put,4,q,2 b,get,1,p,1 b,get,2,q,1 b,get,3,p,2';
    await expectChoice(log('y,z', rows).replace('key,', ''), 'key=y+z', true);
  });

  it('may answer two questions', async () => {
    const run = (id: string) => `a,read,k,0,${id} a,write,k,${id}1,${id} b,read,k,${id}1,${id}`;
    await expectChoice(log('z', `${run('p')} ${run('q')}`), 'run=z -o anyInit=true', true);
  });
});

it.each([
  ['host', 'b,put,x,1,hb a,get,x,1,ha c,put,y,2,hc a,get,x,1,ha', true],
  ['host', 'c,put,x,1,hc b,put,x,2,hb c,get,x,2,hc a,get,x,2,ha a,put,x,3,ha c,get,x,3,hc', true],
  ['size', 'a,put,x,8,1 b,get,x,8,1 a,put,x,9,1 b,get,x,9,1 a,put,x,10,2 b,get,x,9,1', false],
])('keeps the verdict of a few rows with a %s: %s', async (column, rows, valid) => {
  expect(await verdict(log(column, rows))).toBe(valid);
});

describe('reads without a result', () => {
  const store = (...replies: string[]) =>
    csv(
      'start,end,client,op,key,value,answer_text',
      ...['put,x,a', 'get,x,', 'put,x,b', 'get,x,'].map(
        (row, i) => `${2 * i},${2 * i + 1},${i % 2},${row},${replies[i]}`,
      ),
    );

  it.each([
    ['1', '0'],
    ['17', '18'],
  ])('may have it in a column in which writes return %s and %s', async (first, second) => {
    await expectChoice(store(first, 'a', second, 'b'), 'output=answer_text', true);
    await expectChoice(store(first, 'a', second, 'a'), 'output=answer_text', false);
  });

  it.each([
    ['STORE', 'FETCH_ONE'],
    ['7', '8'],
  ])('are examined with their key if only --functions says what %s and %s are', async (write, read) => {
    const rows = [`${write},x,a,1`, `${write},y,b,1`, `${read},x,,a`, `${read},y,,b`];
    const text = csv(
      't0,t1,command,slot,arg,answer',
      ...rows.map((row, i) => `${2 * i + 100},${2 * i + 101},${row}`),
    );
    const { valid, alternatives } = await check(text, `--functions ${write}=write,${read}=read`);
    expect(valid).toBe('unknown');
    const command = expect.stringMatching(/output=answer.*key=slot/);
    expect(alternatives).toContainEqual({ valid: true, command });
  });

  it('are said to decide the verdict only if the listed verdicts differ', async () => {
    const reason = async (last: string) => (await check(store('1', 'a', '1', last))).reasons[0];
    expect(await reason('b')).toMatch(/^the verdict depends on how the file is read/);
    expect(await reason('a')).toMatch(
      /^the history is INVALID under every reading that was tried, but the right choice may be none of these/,
    );
  });

  it('in any column show a loss only if the user says so', async () => {
    await expectChoice(store('7', '8', '9', '10'), '--fields output=value', false);
    await expectChoice(inTurn({ op: 'put', value: 'a' }, { op: 'get' }), '--fields output=value', false);
    expect(await verdict(inTurn({ op: 'put', value: 'a' }, { op: 'get', value: null }))).toBe(false);
  });
});

describe('a log of SQL statements', () => {
  const statements = (...rows: string[]) =>
    csv(
      'start,end,client,op,slot,value,status,state',
      ...rows.map((row, i) => `${2 * i},${2 * i + 1},${row}`),
    );
  const transaction = (client: number, ...rows: string[]) =>
    ['BEGIN,,', ...rows, 'COMMIT,,'].map((row) => `${client},${row},ok,`);
  const twoRows = statements(
    ...transaction(0, 'write,a,1', 'write,b,2'),
    ...transaction(1, 'read,a,1', 'read,b,2', 'write,a,3'),
    ...transaction(0, 'read,a,3', 'read,b,2'),
  );

  it('may have a key in a column that BEGIN and COMMIT leave empty', async () => {
    await expectChoice(twoRows, '--fields key=slot', true);
  });

  it('takes new names for its statements', async () => {
    const sql = twoRows.replaceAll('read', 'SELECT').replaceAll('write', 'UPDATE');
    const options = '--fields key=slot --functions SELECT=read,UPDATE=write';
    expect(await verdict(sql, options)).toBe(true);
    expect(await verdict(sql, `${options},SELEKT=read`)).toMatch(/"SELEKT".*SELECT/);
  });

  it('has no TTL in the code of an error', async () => {
    const lost = statements(
      ...transaction(0, 'read,a,', 'write,a,1'),
      ...transaction(1, 'read,a,1'),
      ...['1,BEGIN,,,ok,', '1,write,a,2,error,40001', '1,ROLLBACK,,,ok,'],
      ...transaction(0, 'read,a,', 'write,a,3'),
    );
    const { valid, notes } = await check(lost, '--fields key=slot');
    expect([valid, notes.join()]).toEqual([false, expect.not.stringContaining('ttl')]);
  });
});

describe('transactions that only a column of ids shows', () => {
  // Each reads the old value after the other has written, but before the other has ended.
  const skew = inTurn(
    ...['7 read a', '8 read b', '7 write b 1', '8 read b', '8 write a 2', '7 read a', '8 read c'].map(
      (row) => {
        const [request, op, key, value = null] = row.split(' ');
        return { client: Number(request), request: `t${request}`, op, key, value };
      },
    ),
  );

  it('give the witness if single operations are invalid too', async () => {
    const { valid, notes, reasons } = await check(skew);
    expect(notes.join()).toContain('2 readings with the same verdict: --fields transaction=request');
    expect([valid, reasons[0]]).toEqual([false, expect.stringMatching(/^rw-register/)]);
  });

  it('are checked if the user names an isolation level', async () => {
    const level = '--consistency-models read-committed';
    const { valid, notes } = await check(skew, level);
    expect([valid, notes.join()]).toEqual([true, expect.stringContaining('--fields transaction=request')]);
    expect(await verdict(skew, `${level} --ignore-fields request`)).toContain('--fields transaction=NAME');
  });
});

it('gives the hint for the question on which the verdicts differ', async () => {
  const calls = [
    { op: 'put', value: 'a' },
    { op: 'get', value: 'a' },
    { op: 'delete', hits: 0 },
    { op: 'put', value: 'b' },
    { op: 'delete', hits: 1 },
    { op: 'get', value: null },
  ];
  const { valid, notes } = await check(inTurn(...calls.map((each) => ({ ...each, pid: 7 }))));
  expect([valid, notes.at(-1)]).toEqual([
    'unknown',
    expect.stringContaining('whether a delete found its key'),
  ]);
});

it('offers a checker together with the options that rule out a reading which that checker could check', async () => {
  const history = csv(
    'client,op,key,value,start,end,attempt,result',
    '2,write,x,v0,1799999999984,1800000000017,0,',
    '1,read,x,v0,1800000000064,1800000000135,0,',
    '2,delete,y,,1800000000185,1800000000225,0,0',
    '1,read,x,v0,1800000000280,1800000000334,0,',
    '2,delete,y,,1800000000366,1800000000433,1,0',
    '1,delete,x,,1800000000463,1800000000537,0,0',
  );
  await expectChoice(history, '--ignore-fields attempt --checker linearizable', true);
});

it('shows a get of null as null', async () => {
  const { reasons } = await check(inTurn({ op: 'put', value: 'a' }, { op: 'get', value: null }));
  expect(reasons[0]).toContain('got null');
  expect(reasons[0]).not.toContain('""');
});

describe('a log with columns that have unknown names', () => {
  it.each(Object.keys(SIMULATIONS))('of %s has its true verdict, or a command for it', async (name) => {
    const { simulate, rowsMin } = SIMULATIONS[name]!;
    const file = fc.record({
      numbers: fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }),
      size: fc.integer({ min: rowsMin, max: 60 }),
      hasDefect: fc.boolean(),
      isCsv: fc.boolean(),
      // The logs of durations have no end, from which the others are computed.
      columns: fc.subarray(
        Object.keys(UNRELATED).filter((each) => name !== 'durations' || !/latency|logged|wall/.test(each)),
        { maxLength: 2 },
      ),
    });
    const isNeverWrong = fc.property(file, async ({ numbers, size, hasDefect, isCsv, columns }) => {
      const draw = (bound: number) => numbers.next().value % bound;
      const { rows, valid } = simulate(draw, size, hasDefect);
      const text = (isCsv ? csvText : jsonLines)(withColumns(rows, columns, draw));
      const { valid: found, alternatives = [] } = await check(text);
      expect([found, ...alternatives.map((each) => each.valid)], text).toContain(valid);
    });
    await fc.assert(isNeverWrong, { seed: 1, numRuns: scaled(12, 300), endOnFailure: true });
  });
});
