/**
 * The data and layout of the timeline: the unpacked columns, the visible range, and the filter state. Times
 * are integer microseconds; -1 means none.
 */
(() => {
  // A distinct name, because browsers expose element ids such as `timeline` as globals.
  window.faultline = {};
  const canvas = document.getElementById('timeline-canvas');
  if (canvas === null) return;
  const data = JSON.parse(document.getElementById('timeline-data').textContent);
  const { ops, texts } = data;
  const count = ops.index.length;

  const OUTCOMES = ['ok', 'fail', 'info'];
  const OUTCOME = { ok: 0, fail: 1, info: 2 };
  const LABEL_WIDTH = 62;
  const OVERVIEW_HEIGHT = 44;
  const BAND_HEIGHT = 16;
  const NODE_HEIGHT = 15;
  const RATE_HEIGHT = 36;
  const LATENCY_HEIGHT = 84;
  const AXIS_HEIGHT = 24;
  const GAP = 10;
  const LANES_HEIGHT_MAX = 420;
  const SPAN_MIN_US = 20;

  const laneHeight = Math.max(3, Math.min(18, Math.floor(LANES_HEIGHT_MAX / data.laneCount)));
  const roundsTop = OVERVIEW_HEIGHT + GAP;
  const bandsTop = roundsTop + (data.rounds.length > 0 ? BAND_HEIGHT + GAP / 2 : 0);
  const nodesTop = bandsTop + data.bandRowCount * BAND_HEIGHT + (data.bandRowCount > 0 ? GAP / 2 : 0);
  const lanesTop = nodesTop + data.nodes.length * NODE_HEIGHT + GAP;
  const lanesBottom = lanesTop + data.laneCount * laneHeight;
  const rateTop = lanesBottom + GAP;
  const latencyTop = rateTop + RATE_HEIGHT + GAP;
  const latencyBottom = latencyTop + LATENCY_HEIGHT;

  /**
   * The start of each operation, ascending, and the end of its bar, which is the end of the run if it never
   * completed.
   */
  const starts = new Float64Array(count);
  const ends = new Float64Array(count);
  /** The operations of each row in time order, and those that never completed. */
  const lanes = Array.from({ length: data.laneCount }, () => []);
  const endless = Array.from({ length: data.laneCount }, () => []);
  /** Position of an operation by its index in the history. */
  const positions = new Map();
  for (let i = 0, at = 0; i < count; i++) {
    at += ops.start[i];
    starts[i] = at;
    ends[i] = ops.length[i] < 0 ? data.endUs : at + ops.length[i];
    lanes[ops.lane[i]].push(i);
    if (ops.length[i] < 0) endless[ops.lane[i]].push(i);
    positions.set(ops.index[i], i);
  }
  /** 1 where an operation passes the filters. */
  const shows = new Uint8Array(count).fill(1);
  /** By position, its number in the selected anomaly. */
  const numbers = new Map();

  const all = [0, data.endUs];
  const [first] = data.anomalies;
  const [from, until] = data.failingRound < 0 ? (first?.view ?? all) : failingView();
  /** The visible range, whether the reader chose it, and the hovered and selected operations. */
  const state = {
    from,
    until,
    isChosen: false,
    isFiltered: false,
    width: 0,
    hovered: -1,
    selected: -1,
    anomaly: -1,
    node: -1,
  };

  /** The failing round, and the anomaly if that appeared later. */
  function failingView() {
    const round = data.rounds[data.failingRound];
    const [, anomalyUntil = 0] = first?.view ?? [];
    return [round.from, Math.max(round.until, anomalyUntil, round.from + SPAN_MIN_US)];
  }

  function chooseAnomaly(at) {
    state.anomaly = at;
    numbers.clear();
    data.anomalies[at]?.marks.forEach((index, i) => {
      numbers.set(positions.get(index), i + 1);
    });
  }
  chooseAnomaly(first === undefined ? -1 : 0);

  const plotWidth = () => state.width - LABEL_WIDTH;
  const xOf = (us) => LABEL_WIDTH + ((us - state.from) / (state.until - state.from)) * plotWidth();
  const usOf = (x) => state.from + ((x - LABEL_WIDTH) / plotWidth()) * (state.until - state.from);
  /** On the overview strip. */
  const xOfAll = (us) => LABEL_WIDTH + (us / data.endUs) * plotWidth();
  const usOfAll = (x) => ((x - LABEL_WIDTH) / plotWidth()) * data.endUs;
  const laneTop = (lane) => lanesTop + lane * laneHeight;

  /** The index of the first position that starts at this time or later. */
  function firstFrom(list, us) {
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (starts[list[middle]] < us) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The bar of an operation, pixels. A wide one leaves a gap, so that two in a row do not look like one. */
  function box(i) {
    const left = xOf(starts[i]);
    const pad = laneHeight > 8 ? 2 : 0.5;
    const wide = xOf(ends[i]) - left;
    return {
      left,
      top: laneTop(ops.lane[i]) + pad,
      wide: wide > 4 ? wide - 1 : Math.max(1.5, wide),
      high: laneHeight - 2 * pad,
    };
  }

  /** Shows this range, clamped to the run. */
  function look(from, until) {
    const span = Math.min(data.endUs, Math.max(SPAN_MIN_US, until - from));
    state.from = Math.min(Math.max(0, from), data.endUs - span);
    state.until = state.from + span;
  }

  const text = (code) => (code < 0 ? '' : texts[code]);

  /** `write 3`, `read → 1` */
  function textOf(i) {
    const request = `${text(ops.f[i])} ${text(ops.argument[i])}`.trim();
    return ops.output[i] < 0 ? request : `${request} → ${text(ops.output[i])}`;
  }

  const momentOf = (us) => `${(us / 1e6).toFixed(6)} s`;

  function durationOf(us) {
    if (us < 1000) return `${us} µs`;
    return us < 1e6 ? `${(us / 1000).toFixed(2)} ms` : `${(us / 1e6).toFixed(3)} s`;
  }

  function processOf(i) {
    const process = String(ops.process[i]);
    return data.laneNoun === 'thread' ? `${process} (thread ${ops.lane[i]})` : process;
  }

  /** All that is known of an operation, as pairs of name and text. */
  function factsOf(i) {
    const outcome = OUTCOMES[ops.outcome[i]];
    const ended = ops.length[i] >= 0;
    const why = text(ops.error[i]);
    return [
      ...(ops.key[i] < 0 ? [] : [['key', text(ops.key[i])]]),
      ['outcome', why === '' ? outcome : `${outcome}: ${why}`],
      ['process', processOf(i)],
      ...(ops.node[i] < 0 ? [] : [['node', text(ops.node[i])]]),
      ['invoked', momentOf(starts[i])],
      ['completed', ended ? momentOf(ends[i]) : 'never'],
      ...(ended ? [['took', durationOf(ops.length[i])]] : []),
      ['index', String(ops.index[i])],
    ];
  }

  const layout = {
    LABEL_WIDTH,
    OVERVIEW_HEIGHT,
    BAND_HEIGHT,
    NODE_HEIGHT,
    RATE_HEIGHT,
    LATENCY_HEIGHT,
    roundsTop,
    bandsTop,
    nodesTop,
    laneHeight,
    lanesTop,
    lanesBottom,
    rateTop,
    latencyTop,
    latencyBottom,
    height: latencyBottom + AXIS_HEIGHT,
  };
  // Typed arrays, because each redraw scans all of them.
  const typed = {
    outcome: Uint8Array.from(ops.outcome),
    key: Int32Array.from(ops.key),
    length: Float64Array.from(ops.length),
    lanes: lanes.map((list) => Int32Array.from(list)),
  };
  const operations = { ...ops, ...typed, count, starts, ends, endless, positions, numbers, shows };
  const places = { plotWidth, xOf, usOf, xOfAll, usOfAll, laneTop, box, firstFrom, look, chooseAnomaly };
  const words = { text, textOf, factsOf, momentOf, durationOf };
  window.faultline.timeline = {
    canvas,
    data,
    state,
    layout,
    ops: operations,
    OUTCOMES,
    OUTCOME,
    ...places,
    ...words,
  };
})();
