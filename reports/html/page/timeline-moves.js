/** Navigates and inspects the timeline by mouse, touch and keyboard. */
(() => {
  const { timeline } = window.faultline;
  if (timeline === undefined) return;
  const { canvas, data, state, layout, ops, xOf, usOf, usOfAll, plotWidth, box, textOf, factsOf } = timeline;
  const { LABEL_WIDTH, OVERVIEW_HEIGHT, laneHeight, lanesTop, height } = layout;
  const tip = document.getElementById('timeline-tip');
  const status = document.getElementById('timeline-said');
  const help = status.textContent;
  const HIT_PX = 5;
  const FINGERS_APART_MIN_PX = 10;
  const WHEEL_PX_PER_E = 250;

  const QUIET_MS = 120;

  let drawAsked = false;
  let quietTimer = 0;
  timeline.isQuiet = true;
  /** Slow drawing and notifications are debounced. */
  function askToDraw() {
    timeline.isQuiet = false;
    clearTimeout(quietTimer);
    quietTimer = setTimeout(settle, QUIET_MS);
    if (drawAsked) return;
    drawAsked = true;
    requestAnimationFrame(() => {
      drawAsked = false;
      timeline.draw();
    });
  }
  timeline.askToDraw = askToDraw;

  function settle() {
    timeline.isQuiet = true;
    timeline.draw();
    document.dispatchEvent(new CustomEvent('view-settled'));
  }

  function element(name, content) {
    const made = document.createElement(name);
    made.textContent = content;
    return made;
  }

  function showTip() {
    const i = state.hovered >= 0 ? state.hovered : state.selected;
    tip.hidden = i < 0;
    if (i < 0) return;
    const list = document.createElement('dl');
    for (const [name, value] of factsOf(i)) list.append(element('dt', name), element('dd', value));
    tip.replaceChildren(element('b', textOf(i)), list);
    const { left, top, wide, high } = box(i);
    const middle = (Math.max(left, LABEL_WIDTH) + Math.min(left + wide, state.width)) / 2;
    const farthest = Math.max(0, state.width - tip.offsetWidth);
    tip.style.left = `${Math.max(0, Math.min(farthest, middle - tip.offsetWidth / 2))}px`;
    tip.style.top = `${top + high + 8}px`;
  }

  function say(i) {
    status.textContent = help;
    if (i < 0) return;
    const facts = factsOf(i).map(([name, value]) => `${name} ${value}`);
    status.textContent = `${textOf(i)}; ${facts.join('; ')}`;
  }

  function look(from, until) {
    timeline.look(from, until);
    state.isChosen = true;
    askToDraw();
    showTip();
  }
  timeline.show = look;

  function zoom(factor, around = (state.from + state.until) / 2) {
    const share = (around - state.from) / (state.until - state.from);
    const span = (state.until - state.from) * factor;
    look(around - span * share, around + span * (1 - share));
  }

  function move(share) {
    const span = state.until - state.from;
    look(state.from + span * share, state.until + span * share);
  }

  function select(i) {
    state.selected = i;
    state.hovered = -1;
    if (i >= 0) {
      const start = ops.starts[i];
      const half = (state.until - state.from) / 2;
      if (start < state.from || start > state.until) look(start - half, start + half);
    }
    say(i);
    showTip();
    askToDraw();
  }

  function hover(i) {
    if (i === state.hovered) return;
    state.hovered = i;
    showTip();
    askToDraw();
  }

  /** The operation under a point, or the nearest within a few pixels of it. */
  function at(x, y) {
    const lane = ops.lanes[Math.floor((y - lanesTop) / laneHeight)];
    if (lane === undefined || x < LABEL_WIDTH) return -1;
    let best = -1;
    let bestDistance = HIT_PX;
    for (const i of lane) {
      if (ops.shows[i] === 0) continue;
      const left = xOf(ops.starts[i]);
      if (left > x + HIT_PX) break;
      const distance = Math.max(left - x, x - Math.max(left, xOf(ops.ends[i])), 0);
      if (distance <= bestDistance) [best, bestDistance] = [i, distance];
    }
    return best;
  }

  /** The next operation of the lane. */
  function stepAlong(by) {
    if (state.selected < 0) return select(first());
    const lane = ops.lanes[ops.lane[state.selected]];
    select(lane[lane.indexOf(state.selected) + by] ?? state.selected);
  }

  /** The operation of the next lane that is nearest in time. */
  function stepAcross(by) {
    if (state.selected < 0) return select(first());
    const distance = (i) => Math.abs(ops.starts[i] - ops.starts[state.selected]);
    let lane = ops.lane[state.selected] + by;
    while (ops.lanes[lane]?.length === 0) lane += by;
    const others = ops.lanes[lane];
    if (others !== undefined) select(others.reduce((a, b) => (distance(b) < distance(a) ? b : a)));
  }

  /** Keyboard focus starts at the witness, or else at the left edge. */
  function first() {
    const [marked] = ops.numbers.keys();
    const visible = ops.starts.findIndex((start) => start >= state.from);
    return marked ?? (visible < 0 ? ops.count - 1 : visible);
  }

  /** Moves by this many anomalies; 0 is the selected one. */
  function showAnomaly(by) {
    const count = data.anomalies.length;
    if (count === 0) return;
    timeline.chooseAnomaly((state.anomaly + by + count) % count);
    const { view, headline } = data.anomalies[state.anomaly];
    look(...view);
    status.textContent = `Anomaly ${state.anomaly + 1} of ${count}: ${headline}`;
  }

  const VIEWS = {
    witness: () => showAnomaly(0),
    next: () => showAnomaly(1),
    before: () => showAnomaly(-1),
    all: () => look(0, data.endUs),
    in: () => zoom(0.5),
    out: () => zoom(2),
    left: () => move(-0.4),
    right: () => move(0.4),
  };

  const KEYS = {
    ArrowLeft: ({ shiftKey }) => (shiftKey ? move(-0.2) : stepAlong(-1)),
    ArrowRight: ({ shiftKey }) => (shiftKey ? move(0.2) : stepAlong(1)),
    ArrowUp: () => stepAcross(-1),
    ArrowDown: () => stepAcross(1),
    '+': VIEWS.in,
    '=': VIEWS.in,
    '-': VIEWS.out,
    w: VIEWS.witness,
    n: VIEWS.next,
    p: VIEWS.before,
    0: VIEWS.all,
    Escape: () => select(-1),
  };

  canvas.addEventListener('keydown', (event) => {
    const action = KEYS[event.key];
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action(event);
  });

  for (const button of document.querySelectorAll('[data-view]')) {
    button.addEventListener('click', VIEWS[button.dataset.view]);
  }

  document.getElementById('timeline-round')?.addEventListener('change', ({ target }) => {
    const round = data.rounds[target.value];
    if (round !== undefined) look(round.from, round.until);
  });

  function open() {
    canvas.closest('details').open = true;
    resize();
    canvas.scrollIntoView({ block: 'center' });
    canvas.focus({ preventScroll: true });
  }
  Object.assign(timeline, { open, select, showAnomaly });

  document.addEventListener('show-operation', ({ detail }) => {
    const i = ops.positions.get(detail);
    if (i === undefined) return;
    open();
    const at = ops.numbers.has(i)
      ? state.anomaly
      : data.anomalies.findIndex(({ marks }) => marks.includes(detail));
    if (at >= 0) showAnomaly(at - state.anomaly);
    select(i);
  });

  /** The wheel alone scrolls the page; with Ctrl it zooms, sideways it moves. */
  function onWheel(event) {
    const { deltaX, deltaY, shiftKey, ctrlKey, metaKey, offsetX } = event;
    const sideways = Math.abs(deltaX) > Math.abs(deltaY) ? deltaX : shiftKey ? deltaY : 0;
    if (sideways === 0 && !ctrlKey && !metaKey) return;
    event.preventDefault();
    if (sideways !== 0) move(sideways / plotWidth());
    else zoom(Math.exp(deltaY / WHEEL_PX_PER_E), usOf(offsetX));
  }
  canvas.addEventListener('wheel', onWheel, { passive: false });

  /** The last position of each active pointer. */
  const pointers = new Map();
  let dragged = 0;
  /** Where a drag over the overview strip started, or null. */
  let brushedFromUs = null;

  canvas.addEventListener('pointerdown', (event) => {
    canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, event.offsetX);
    if (pointers.size === 1) dragged = 0;
    brushedFromUs = event.offsetY < OVERVIEW_HEIGHT ? usOfAll(event.offsetX) : null;
  });

  /** A click centres the view there; a drag selects a new range. */
  function brush(x) {
    const us = usOfAll(x);
    const half = (state.until - state.from) / 2;
    if (dragged <= HIT_PX) look(us - half, us + half);
    else look(Math.min(us, brushedFromUs), Math.max(us, brushedFromUs));
  }

  canvas.addEventListener('pointermove', ({ pointerId, offsetX, offsetY }) => {
    const before = pointers.get(pointerId);
    if (before === undefined) return hover(at(offsetX, offsetY));
    pointers.set(pointerId, offsetX);
    dragged += Math.abs(offsetX - before);
    if (brushedFromUs !== null) return dragged > HIT_PX && brush(offsetX);
    if (pointers.size === 1) return move((before - offsetX) / plotWidth());
    const [, other] = [...pointers].find(([id]) => id !== pointerId);
    const apart = (x) => Math.max(FINGERS_APART_MIN_PX, Math.abs(x - other));
    zoom(apart(before) / apart(offsetX), usOf(other));
  });

  canvas.addEventListener('pointerup', ({ pointerId, offsetX, offsetY }) => {
    if (brushedFromUs !== null) {
      brush(offsetX);
      brushedFromUs = null;
      pointers.delete(pointerId);
    } else if (pointers.delete(pointerId) && dragged <= HIT_PX) select(at(offsetX, offsetY));
  });
  canvas.addEventListener('pointercancel', ({ pointerId }) => {
    brushedFromUs = null;
    pointers.delete(pointerId);
  });
  canvas.addEventListener('pointerleave', () => hover(-1));

  /** Synchronously, so that the page is complete once it has loaded. */
  function resize() {
    state.width = Math.max(2 * LABEL_WIDTH, canvas.parentElement.clientWidth);
    timeline.draw();
    showTip();
  }

  canvas.style.height = `${height}px`;
  resize();
  new ResizeObserver(resize).observe(canvas.parentElement);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', askToDraw);
})();
