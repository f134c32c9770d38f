/** The picture of the copies: what it shows, where the page puts it, and that any data leaves it legible. */
import { D3Node } from 'd3-node';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SAMPLE_COPIES } from '../../testing/sample-copies.ts';
import { sampleRun } from '../../testing/sample-run.ts';
import html from '../index.ts';
import { copiesView } from './view.ts';

const { unsynced, isolatedLeader, staleFollower, ignoredFile } = SAMPLE_COPIES;
const run = sampleRun({ valid: false, opCount: 100 });
const cause = {
  conclusion: ['It was lost.'],
  summary: 'Not shrunk.',
  findings: [],
  curve: [],
  story: { lanes: [], leftOut: 0, rows: [] },
};

async function headerOf(fields) {
  const page = await html.render({ ...run, cause: { ...cause, ...fields } });
  return page.slice(page.indexOf('<header'), page.indexOf('</header>') + '</header>'.length);
}

const boxesOf = (view, kind) => view.boxes.filter((box) => box.kind === kind);

/** Few distinct times, so that events coincide, and gaps from a microsecond to hours. */
const time = fc.oneof(fc.constantFrom(0, 500, 500.001, 500.002, 503, 547, 30_000, 1e7), fc.nat(2000));
const period = { fromMs: time, untilMs: fc.option(time) };

function copiesWith(text) {
  const list = (fields, maxLength) => fc.array(fc.record(fields), { maxLength, size: 'max' });
  return fc.uniqueArray(text, { minLength: 1, maxLength: 9, size: 'max' }).chain((nodes) => {
    const node = fc.constantFrom(...nodes);
    const held = list(
      {
        ...period,
        state: fc.constantFrom('memory', 'written', 'durable'),
        file: fc.oneof(fc.constant('wal'), text),
      },
      5,
    );
    const lane = (name) =>
      fc.record({ node: fc.constant(name), held, leader: list(period, 2), down: list(period, 2) });
    const kind = fc.constantFrom('acknowledged', 'rejected', 'returned', 'bad-read', 'lost');
    return fc.record({
      write: text,
      fromMs: fc.constantFrom(0, 500),
      untilMs: fc.constantFrom(500, 2000, 1e7),
      lanes: fc.tuple(...nodes.map(lane)),
      transfers: list({ from: node, to: node, sentMs: time, receivedMs: fc.option(time) }, 10),
      marks: list({ kind, node, atMs: time, text }, 40),
      faults: list({ ...period, name: text, nodes: fc.subarray(nodes) }, 4),
    });
  });
}

describe('the picture', () => {
  it('has a legend of only what occurs', () => {
    const kindsOf = (copies) =>
      copiesView(copies)
        .legend.map(({ kind }) => kind)
        .join(' ');
    expect(kindsOf(unsynced)).toBe('memory written fault missed acknowledged lost bad-read');
    expect(kindsOf(ignoredFile)).toBe('memory written durable fault acknowledged bad-read');
  });

  it('ends "not synced" at the sync', () => {
    const view = copiesView(isolatedLeader);
    const [[written], [durable]] = [boxesOf(view, 'written'), boxesOf(view, 'durable')];
    expect([written.x + written.width, written.y]).toEqual([durable.x, durable.y]);
    expect(written.tooltip).toMatch(/not synced from 8.201 s to 8.203 s$/);
  });

  it('separates events that are microseconds apart, and labels the long gaps', () => {
    const view = copiesView(isolatedLeader);
    expect(boxesOf(view, 'written')[0].x - boxesOf(view, 'memory')[0].x).toBeGreaterThan(10);
    expect(boxesOf(view, 'gap').map(({ lines }) => lines[0].text)).toEqual(
      expect.arrayContaining(['19.6 s', '10.5 s']),
    );
  });

  it('draws a late message as arriving after the stale read', () => {
    const view = copiesView(staleFollower);
    const [arrow, copy] = [view.arrows.at(-1), boxesOf(view, 'memory').at(-1)];
    expect([arrow.x2, arrow.y2]).toEqual([copy.x, copy.middle]);
    expect(boxesOf(view, 'bad-read')[0].x).toBeLessThan(arrow.x2);
    expect(boxesOf(view, 'absent')).toEqual([]);
  });

  it('ends a polled role at the last poll that saw it', () => {
    const lane = { node: 'n1', held: [], down: [], leader: [{ fromMs: 0, lastSeenMs: 700, untilMs: 1200 }] };
    const { alternative, legend } = copiesView({ ...unsynced, lanes: [lane] });
    expect(alternative[1].text).toContain('to 0.700 s; role unknown from 0.700 s to 1.200 s');
    expect(legend.map(({ kind }) => kind)).toContain('unpolled');
  });

  it('leaves the role open before the first poll that saw it', () => {
    const lane = {
      node: 'n1',
      held: [],
      down: [],
      leader: [{ earliestMs: 600, fromMs: 1100, untilMs: null }],
    };
    const { alternative } = copiesView({ ...unsynced, lanes: [lane] });
    expect(alternative[1].text).toContain('role unknown from 0.600 s to 1.100 s; leader from 1.100 s');
  });

  it('has a text alternative', () => {
    expect(copiesView(unsynced).alternative.slice(0, 2)).toEqual([
      {
        name: 'Faults',
        text: 'partition: n1 from 0.400 s to 0.900 s; power failure: n2, n3 from 0.547 s to 1.000 s',
      },
      {
        name: 'n1',
        text:
          'message from n3 not received at 0.502 s; leader from 1.200 s; ' +
          'bad read: "read" returned 3 at 1.900 s; never received the value',
      },
    ]);
  });

  it('keeps every label whole, inside the picture, and clear of the others', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'ab/- W語'), maxLength: 90, size: 'max' });
    const squeezed = (lines) =>
      lines
        .map((line) => line.text)
        .join('')
        .replaceAll(' ', '');
    const property = fc.property(copiesWith(text), (copies) => {
      const { boxes, lanes, ticks, width, namesWidth, axisY, height } = copiesView(copies);
      const rectangleOf = ({ x, y, width }) => ({ left: x, right: x + width, top: y - 11, bottom: y + 3 });
      const symbols = boxes.filter(({ symbol }) => symbol !== null);
      const rectangles = [
        ...boxes.flatMap(({ lines }) => lines).map(rectangleOf),
        ...symbols.map(({ x, middle }) => ({
          left: x - 7,
          right: x + 7,
          top: middle - 7,
          bottom: middle + 7,
        })),
        ...ticks.map(({ text, textX }) =>
          rectangleOf({ x: textX - text.length * 3.2, y: axisY + 16, width: text.length * 6.4 }),
        ),
      ];
      const collides = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      expect(rectangles.filter((a, i) => rectangles.slice(0, i).some((b) => collides(a, b)))).toEqual([]);
      expect(
        rectangles.filter((a) => !(a.left >= 0 && a.right <= width && a.top >= 0 && a.bottom <= height)),
      ).toEqual([]);
      for (const { name, top, bottom } of lanes)
        expect(
          name.map(rectangleOf).filter((a) => a.right > namesWidth || a.top < top || a.bottom > bottom),
        ).toEqual([]);
      const names = lanes.slice(-1 - copies.lanes.length, -1).map(({ name }) => squeezed(name));
      expect(names).toEqual(copies.lanes.map(({ node }) => node.replaceAll(' ', '')));
      const texts = copies.marks.map((mark) => squeezed([mark]));
      expect(boxesOf({ boxes }, 'bad-read').filter(({ lines }) => !texts.includes(squeezed(lines)))).toEqual(
        [],
      );
    });
    await fc.assert(property, { seed: 110, numRuns: 150, endOnFailure: true });
  });
});

describe('the page', () => {
  it('shows the picture under the conclusion, and none without copies', async () => {
    expect(await headerOf({ copies: unsynced })).toMatch(
      /It was lost\.<\/p>(\s|<\/div>)*<figure class="copies">\s*<h2>Where each/,
    );
    expect(await headerOf({})).not.toContain('<figure');
  });

  it('keeps the picture with a conclusion that the section Cause has', async () => {
    const anomalies = [{ type: 'synced', message: 'n1 has not synced', ops: [], origin: 'node' }];
    const results = [{ checker: 'invariants', valid: false, summary: '', anomalies }];
    const explained = { history: run.history, logs: [], faults: [], results };
    const page = await html.render({ ...run, explained, cause: { ...cause, copies: unsynced } });
    expect(page.split('<figure class="copies">')).toHaveLength(2);
    expect(page).toMatch(/id="cause">.*It was lost\. <\/p>\s*<figure class="copies">/s);
  });

  it('marks the picture of a simulated run', async () => {
    const simulated = { simulatedRun: '../other', simulatedConclusion: ['So it was there.'] };
    const header = await headerOf({ ...simulated, simulatedCopies: unsynced });
    expect(header).toMatch(
      /So it was there\.<\/span> <\/p>\s*<figure class="copies">\s*<h2><span class="pill">Simulated run</,
    );
  });

  it('keeps hostile text as text', async () => {
    const attacks = [
      '<script>alert(1)</script>',
      '</title></text></svg><img src=x>',
      '" onload="x',
      '&lt;{{a}}',
      '\u202e\0',
    ];
    const text = fc
      .array(fc.constantFrom(...attacks), { minLength: 1, maxLength: 2 })
      .map((each) => each.join(''));
    const property = fc.property(copiesWith(text), async (copies) => {
      const header = await headerOf({ copies });
      const { document } = new D3Node({ container: header });
      expect(document.querySelectorAll('script, img, [onload]')).toHaveLength(0);
      expect(header).not.toMatch(/\u202e|\0|NaN|undefined/);
      expect(document.querySelector('.copies h2').textContent).toContain(
        copies.write.replaceAll('\u202e\0', '\ufffd\ufffd'),
      );
    });
    await fc.assert(property, { seed: 110, numRuns: 10, endOnFailure: true });
  });

  it('stays small for huge lists and texts, and keeps the bad read', async () => {
    const many = (make) => Array.from({ length: 20_000 }, (_, i) => make(i));
    const held = many((i) => ({ state: 'written', file: `f${i}`, fromMs: 501 + i / 100, untilMs: null }));
    const copies = {
      ...unsynced,
      write: 'w'.repeat(1e6),
      lanes: many((i) => ({ node: `n${19_999 - i}`, held, leader: held, down: held })),
      transfers: many((i) => ({ from: 'n3', to: 'n1', sentMs: i, receivedMs: null })),
      marks: [...many((i) => ({ kind: 'returned', node: 'n1', atMs: i, text: 'read' })), ...unsynced.marks],
      faults: many((i) => ({ name: 'kill', nodes: ['n1'], fromMs: i, untilMs: null })),
    };
    const header = await headerOf({ copies });
    expect(header.length).toBeLessThan(300_000);
    expect(header).toContain('bad read: &quot;read&quot; returned 3');
    expect(header).toMatch(/The picture omits [\d,]+ of the nodes and events/);
  });
});
