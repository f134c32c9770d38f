/**
 * Makes the charts follow the timeline's range and filters. The page ships with charts of the whole run,
 * drawn from every operation, and restores them when nothing is selected. Dragging over a chart selects a
 * range.
 */
(() => {
  const { timeline } = window.faultline;
  if (timeline === undefined) return;
  const { data, state, ops, OUTCOMES, durationOf } = timeline;
  const SVG = 'http://www.w3.org/2000/svg';
  const MOMENTS = 6;
  const VALUES = 4;
  const DRAG_MIN_PX = 5;
  /** Overlapping dots look like one, so at most one is drawn per grid cell. */
  const DOT_PX = 2;
  /** Headroom above the highest value, as in the shipped charts. */
  const TOP_PX = 8;
  const captions = document.querySelectorAll('.followed');
  const step = document.querySelector('.step');
  const wholeStep = step?.textContent;
  const spanText = (us) => durationOf(us).replace(/\.0+(?= )/, '');

  function make(name, attributes, content = '') {
    const made = document.createElementNS(SVG, name);
    for (const [each, value] of Object.entries(attributes)) made.setAttribute(each, value);
    made.textContent = content;
    return made;
  }

  const panels = [...document.querySelectorAll('[data-latency]')];
  const codes = new Set(panels.map(({ dataset }) => data.texts.indexOf(dataset.latency)));
  const charts = [...document.querySelectorAll('.plot:not(.whole) .chart')].map((svg) => {
    const figure = svg.closest('figure');
    const { latency, decades } = figure.dataset;
    const code = data.texts.indexOf(latency);
    // The last panel may hold all functions that have none of their own.
    const isOwn = (i) => (code < 0 ? !codes.has(ops.f[i]) : ops.f[i] === code);
    return {
      svg,
      note: figure.querySelector('.count'),
      whole: [...svg.childNodes],
      wholeNote: figure.querySelector('.count')?.textContent,
      decades: decades?.split(' ').map(Number),
      list: timeline.everything.filter(isOwn),
    };
  });

  /** Until the reader selects a range, the charts show the whole run, whatever the timeline starts with. */
  const range = () => (state.isChosen ? [state.from, state.until] : [0, data.endUs]);
  const isWhole = () => !state.isFiltered && range()[0] <= 0 && range()[1] >= data.endUs;

  function follow() {
    const [from, until] = range();
    if (step !== null) step.textContent = wholeStep;
    for (const chart of charts) {
      const shown = isWhole() ? [] : timeline.shownIn(from, until, chart.list);
      chart.svg.replaceChildren(...(isWhole() ? chart.whole : drawn(chart, { from, until, shown })));
      if (chart.note === null) continue;
      const count = timeline.countOf(shown).toLocaleString('en');
      const total = `${timeline.isSampled ? 'about ' : ''}${count} operation${count === '1' ? '' : 's'}`;
      chart.note.textContent = isWhole() ? chart.wholeNote : total;
    }
    for (const each of captions) each.textContent = isWhole() ? '' : textOf(from, until);
  }

  function textOf(from, until) {
    const isAll = from <= 0 && until >= data.endUs;
    const stretch = isAll ? 'the whole run' : [from, until].map(shortMoment).join(' to ');
    const filtered = state.isFiltered ? ', operations that pass the filters' : '';
    return `Shown: ${stretch}${filtered}${timeline.isSampled ? ', estimated from the sample' : ''}.`;
  }

  const shortMoment = (us) => `${(us / 1e6).toFixed(3)} s`;

  /** The parts of a shipped chart, moved or recreated. */
  function drawn({ whole, decades }, { from, until, shown }) {
    const parts = whole.map((each) => each.cloneNode(true));
    const find = (name) => parts.find((part) => part.classList?.contains(name));
    const inner = find('data');
    const [, , wide, high] = inner.getAttribute('viewBox').split(' ').map(Number);
    const viewport = { from, until, wide, high, x: (us) => round(((us - from) / (until - from)) * wide) };
    moveBands(parts, viewport);
    find('times').replaceChildren(...moments(viewport));
    if (decades === undefined) {
      const { paths, values } = rates(viewport);
      inner.replaceChildren(...paths);
      find('values').replaceChildren(...values);
    } else inner.replaceChildren(...latencies(viewport, decades, shown));
    return parts;
  }

  const round = (px) => Math.round(px * 10) / 10;
  const percent = (ratio) => `${Math.round(Math.min(1, Math.max(0, ratio)) * 10_000) / 100}%`;

  function moveBands(parts, { from, until }) {
    const bands = parts.filter((part) => part.classList?.contains('band'));
    const ratio = (us) => Math.min(1, Math.max(0, (us - from) / (until - from)));
    data.bands.forEach((band, i) => {
      const isOut = band.until < from || band.from > until;
      const width = isOut ? 0 : Math.max(0.0005, ratio(band.until) - ratio(band.from));
      for (const rect of bands[i].querySelectorAll('rect')) {
        rect.setAttribute('x', percent(ratio(band.from)));
        rect.setAttribute('width', percent(width));
      }
    });
  }

  function moments({ from, until, high }) {
    return timeline.momentsIn(from, until, (until - from) / MOMENTS).flatMap(({ us, text }) => {
      const x = percent((us - from) / (until - from));
      const line = make('line', { class: 'axis', x1: x, x2: x, y1: high, y2: high + 4 });
      return [line, make('text', { class: 'tick time', x, y: high + 16 }, text)];
    });
  }

  function rates({ from, until, wide, high, x }) {
    const { stepUs, perSecond } = timeline.ratesIn(from, until);
    const most = perSecond.reduce((max, steps) => steps.reduce((a, b) => Math.max(a, b), max), 1);
    const value = timeline.roundUp(most / VALUES);
    const top = Math.ceil(most / value) * value;
    const y = (rate) => round(high - (rate / top) * (high - TOP_PX));
    const stairs = (steps) =>
      `M0 ${y(steps[0])}${Array.from(steps, (rate, i) => `H${x(from + i * stepUs)}V${y(rate)}`).join('')}H${wide}`;
    const lines = perSecond.flatMap((steps, outcome) =>
      steps.some((rate) => rate > 0)
        ? [make('path', { class: `rate ${OUTCOMES[outcome]}`, d: stairs(steps) })]
        : [],
    );
    const area = make('path', { class: 'area ok', d: `${stairs(perSecond[0])}V${high}H0Z` });
    const values = Array.from({ length: top / value + 1 }, (_, i) => i * value).flatMap((rate) => [
      make('line', { class: 'grid', x2: '100%', y1: y(rate), y2: y(rate) }),
      make(
        'text',
        { class: 'tick value', x: -8, y: y(rate), dy: '0.32em' },
        `${rate.toLocaleString('en')}/s`,
      ),
    ]);
    step.textContent = spanText(stepUs);
    return { paths: [area, ...lines], values };
  }

  function latencies({ from, until, wide, high, x }, [lowMs, highMs], shown) {
    const low = Math.log10(lowMs * 1000);
    const pxOfDecade = (high - TOP_PX) / Math.log10(highMs / lowMs);
    const y = (decades) => high - (decades - low) * pxOfDecade;
    const dotOfUs = wide / DOT_PX / (until - from);
    const columns = wide / DOT_PX + 1;
    const seen = new Uint8Array(OUTCOMES.length * columns * (high / DOT_PX + 1));
    const dots = OUTCOMES.map(() => []);
    for (const i of shown) {
      if (ops.length[i] < 0) continue;
      const column = Math.round((ops.starts[i] - from) * dotOfUs);
      const row = Math.round(y(ops.decades[i]) / DOT_PX);
      const cell = (row * columns + column) * OUTCOMES.length + ops.outcome[i];
      if (seen[cell] === 1) continue;
      seen[cell] = 1;
      dots[ops.outcome[i]].push(`M${column * DOT_PX} ${row * DOT_PX}h0`);
    }
    const quantiles = timeline.quantilesIn(from, until, shown);
    const line = (name) =>
      quantiles
        .map((each, i) => {
          if (each[name] === null) return '';
          return `${(quantiles[i - 1]?.[name] ?? null) === null ? 'M' : 'L'}${x(each.atUs)} ${round(y(Math.log10(each[name])))}`;
        })
        .join('');
    return [
      ...dots.map((list, outcome) => make('path', { class: `dots ${OUTCOMES[outcome]}`, d: list.join('') })),
      ...['p50', 'p99'].map((name) => make('path', { class: `quantile ${name}`, d: line(name) })),
    ];
  }

  /** The selection is marked on the chart during the drag, and applied when it ends. */
  function letChoose(svg) {
    let begun = null;
    let mark = null;
    const shareAt = ({ clientX }) => {
      const { left, width } = svg.getBoundingClientRect();
      return Math.min(1, Math.max(0, (clientX - left) / width));
    };
    svg.addEventListener('pointerdown', (event) => {
      begun = { share: shareAt(event), x: event.clientX };
      svg.setPointerCapture(event.pointerId);
    });
    svg.addEventListener('pointermove', (event) => {
      if (begun === null) return;
      mark ??= make('rect', { class: 'in-view', height: svg.querySelector('.data').getAttribute('height') });
      const shares = [begun.share, shareAt(event)].sort((a, b) => a - b);
      mark.setAttribute('x', percent(shares[0]));
      mark.setAttribute('width', percent(shares[1] - shares[0]));
      svg.append(mark);
    });
    svg.addEventListener('pointerup', (event) => {
      const [from, until] = range();
      const ends = [begun?.share ?? 0, shareAt(event)].sort((a, b) => a - b);
      const isDrag = begun !== null && Math.abs(event.clientX - begun.x) > DRAG_MIN_PX;
      forget();
      if (isDrag) timeline.show(...ends.map((share) => from + share * (until - from)));
    });
    svg.addEventListener('pointercancel', forget);
    function forget() {
      begun = null;
      mark?.remove();
      mark = null;
    }
  }

  for (const { svg } of charts) letChoose(svg);
  document.addEventListener('view-settled', follow);
})();
