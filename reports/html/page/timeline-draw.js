/**
 * Draws the timeline on a canvas: the overview strip, faults, nodes, operations, the anomaly and the scale.
 * Text from the run goes only to the canvas, never into markup. One operation is drawn per pixel of a row, so
 * the cost is bounded by the screen.
 */
(() => {
  const { timeline } = window.faultline;
  if (timeline === undefined) return;
  const { canvas, data, state, layout, ops, OUTCOMES, OUTCOME } = timeline;
  const { xOf, xOfAll, plotWidth, laneTop, box, firstFrom, textOf } = timeline;
  const { LABEL_WIDTH, BAND_HEIGHT, laneHeight, lanesBottom, latencyBottom, height } = layout;

  const CHAR_PX = 6.1;
  const TEXT_ROOM_MIN = 26;
  const TICK_ROOM = 110;
  /** Operations before the first in view that may still reach into it. */
  const REACH = 4;
  /** Operations on the anomaly's key are highlighted, and the others dimmed. */
  const NEAR_ALPHA = 0.85;
  const FAR_ALPHA = 0.3;
  const context = canvas.getContext('2d');
  const font = (px, weight = 400) => `${weight} ${px}px system-ui, "Liberation Sans", Arial, sans-serif`;

  const style = getComputedStyle(document.documentElement);
  function colours() {
    const of = (name) => style.getPropertyValue(`--${name}`).trim();
    const named = ['ink', 'soft', 'card', 'line', 'faint', 'mark', 'valid'].map((name) => [name, of(name)]);
    return {
      ...Object.fromEntries(named),
      outcome: OUTCOMES.map(of),
      fault: Array.from({ length: 9 }, (_, i) => of(`fault-${i}`)),
      wash: Number(of('wash')),
    };
  }

  timeline.draw = () => {
    const ratio = devicePixelRatio || 1;
    canvas.width = Math.round(state.width * ratio);
    canvas.height = Math.round(height * ratio);
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.textBaseline = 'middle';
    const colour = colours();
    drawOverview(colour);
    drawLanes(colour);
    context.save();
    context.beginPath();
    context.rect(LABEL_WIDTH, layout.roundsTop - 2, plotWidth(), height);
    context.clip();
    drawRounds(colour);
    const bands = data.bands.filter((band) => band.until >= state.from && band.from <= state.until);
    for (const band of bands) drawWash(band, colour);
    for (const band of bands) drawBar(band, colour);
    timeline.drawTracks({ context, colour, drawLabel, font });
    drawOps(colour);
    context.restore();
    drawAxis(colour);
  };

  /** The overview: throughput, anomalies and the visible range. Dragging over it selects a range. */
  function drawOverview(colour) {
    const { OVERVIEW_HEIGHT: high } = layout;
    const { stepUs, perSecond } = data.rates;
    const sums = perSecond[0].map((_, i) => perSecond.reduce((sum, steps) => sum + steps[i], 0));
    const most = Math.max(1, ...sums);
    const wide = Math.max(1, xOfAll(stepUs) - LABEL_WIDTH - 0.5);
    context.fillStyle = colour.faint;
    context.fillRect(LABEL_WIDTH, 0, plotWidth(), high);
    sums.forEach((_, step) => {
      let bottom = high;
      for (const outcome of [0, 1, 2]) {
        const tall = (perSecond[outcome][step] / most) * (high - 8);
        context.fillStyle = colour.outcome[outcome];
        context.fillRect(xOfAll(step * stepUs), bottom - tall, wide, tall);
        bottom -= tall;
      }
    });
    drawName('whole run', high / 2, colour);
    for (const { view } of data.anomalies) drawPin(xOfAll((view[0] + view[1]) / 2), colour);
    const [left, right] = [xOfAll(state.from), xOfAll(state.until)];
    context.fillStyle = colour.card;
    context.globalAlpha = 0.55;
    context.fillRect(LABEL_WIDTH, 0, left - LABEL_WIDTH, high);
    context.fillRect(right, 0, state.width - right, high);
    context.globalAlpha = 1;
    context.strokeStyle = colour.ink;
    context.strokeRect(left + 0.5, 0.5, Math.max(2, right - left - 1), high - 1);
  }

  function drawPin(x, colour) {
    context.fillStyle = colour.mark;
    context.beginPath();
    context.moveTo(x - 4, 0);
    context.lineTo(x + 4, 0);
    context.lineTo(x, 7);
    context.fill();
  }

  function drawName(name, middle, colour) {
    context.fillStyle = colour.soft;
    context.font = font(11);
    context.textAlign = 'right';
    context.fillText(name, LABEL_WIDTH - 6, middle);
  }

  function drawLanes(colour) {
    context.fillStyle = colour.faint;
    for (let lane = 0; lane < data.laneCount; lane += 2) {
      context.fillRect(LABEL_WIDTH, laneTop(lane), plotWidth(), laneHeight);
    }
    for (let lane = 0; lane < data.laneCount; lane += Math.ceil(11 / laneHeight)) {
      drawName(nameOf(lane), laneTop(lane) + laneHeight / 2, colour);
    }
    data.nodes.forEach((name, node) => {
      drawName(clipped(name), layout.nodesTop + (node + 0.5) * layout.NODE_HEIGHT, colour);
    });
    if (data.rounds.length > 0) drawName('round', layout.roundsTop + BAND_HEIGHT / 2, colour);
    drawName('rate', layout.rateTop + layout.RATE_HEIGHT / 2, colour);
    for (const { name, y } of timeline.latencyTicks) drawName(name, y, colour);
  }

  function clipped(name) {
    const room = Math.floor((LABEL_WIDTH - 8) / CHAR_PX);
    return name.length <= room ? name : `${name.slice(0, room - 1)}…`;
  }

  /** The first label has the unit, if there is room. */
  function nameOf(lane) {
    const number = String(data.laneNumbers[lane]);
    const name = `${data.laneNoun} ${number}`;
    const fits = name.length * CHAR_PX <= LABEL_WIDTH - 6;
    return lane === 0 && fits ? name : number;
  }

  /** A bar for each round, and a line through all rows where it begins. */
  function drawRounds(colour) {
    const top = layout.roundsTop;
    context.font = font(11, 600);
    data.rounds.forEach(({ from, until, label }, index) => {
      if (until < state.from || from > state.until) return;
      const [left, right] = [Math.max(LABEL_WIDTH, xOf(from)), Math.min(state.width, xOf(until))];
      const isFailing = index === data.failingRound;
      context.fillStyle = isFailing ? colour.ink : colour.line;
      context.fillRect(left, top, Math.max(1, right - left - 2), BAND_HEIGHT);
      context.fillStyle = colour.soft;
      context.fillRect(xOf(from), top, 1, latencyBottom - top);
      context.fillStyle = isFailing ? colour.card : colour.ink;
      drawLabel(label, { left: left + 5, right: right - 4, middle: top + BAND_HEIGHT / 2 });
    });
  }

  /** The position of a band; a short one stays visible. */
  function bandBox(band) {
    const left = Math.max(LABEL_WIDTH - 1, xOf(band.from));
    const right = Math.min(state.width + 1, Math.max(xOf(band.until), left + 2));
    const top = layout.bandsTop + band.row * BAND_HEIGHT;
    return { left, right, wide: right - left, top, high: BAND_HEIGHT - 2 };
  }

  function drawWash(band, colour) {
    const { left, wide, top } = bandBox(band);
    context.fillStyle = colour.fault[band.colour];
    // Many overlapping bands would become opaque.
    context.globalAlpha = colour.wash / Math.max(2, data.bandRowCount);
    context.fillRect(left, top, wide, latencyBottom - top);
    context.globalAlpha = 1;
  }

  function drawBar(band, colour) {
    const { left, right, wide, top, high } = bandBox(band);
    context.fillStyle = colour.fault[band.colour];
    context.fillRect(left, top, wide, high);
    context.fillStyle = colour.card;
    context.font = font(11, 600);
    drawLabel(band.label, { left: left + 5, right: right - 3, middle: top + high / 2 });
  }

  /** Text where it fits, cut where most of it fits, else nothing. */
  function drawLabel(text, { left, right, middle }) {
    const room = Math.floor((right - left) / CHAR_PX);
    context.textAlign = 'left';
    if (text.length <= room) context.fillText(text, left, middle);
    else if (room >= 4) context.fillText(`${text.slice(0, room - 1)}…`, left, middle);
  }

  /**
   * Operations shorter than a pixel become a row of pixels, each coloured by the most important one. They are
   * drawn as an image, because a hundred thousand strokes would be too slow.
   */
  function drawOps(colour) {
    const wide = Math.ceil(plotWidth()) + 1;
    const inks = [FAR_ALPHA, NEAR_ALPHA].flatMap((alpha) => colour.outcome.map((each) => inkOf(each, alpha)));
    const rows = ops.lanes.map((list, lane) => {
      const weights = new Uint8Array(wide);
      const set = (px, weight) => {
        if (px >= 0 && weights[px] <= weight) weights[px] = weight + 1;
      };
      for (const i of ops.endless[lane])
        if (ops.starts[i] < state.from && ops.shows[i] === 1) drawOp(i, colour);
      drawLane(list, { set }, colour);
      return weights;
    });
    drawShort(rows, inks);
    context.globalAlpha = 1;
    for (const i of [state.hovered, state.selected, ...ops.numbers.keys()]) if (i >= 0) drawMarked(i, colour);
  }

  function drawShort(rows, inks) {
    const wide = rows[0].length;
    const high = lanesBottom - layout.lanesTop;
    const pad = laneHeight > 8 ? 2 : 0;
    timeline.drawPixels({ wide, high, left: LABEL_WIDTH, top: layout.lanesTop }, (pixels) => {
      rows.forEach((weights, lane) => {
        const from = lane * laneHeight + pad;
        const until = (lane + 1) * laneHeight - Math.max(1, pad);
        for (let x = 0; x < wide; x++) {
          if (weights[x] === 0) continue;
          const ink = inks[weights[x] - 1];
          for (let y = from; y < until; y++) pixels[y * wide + x] = ink;
        }
      });
    });
  }

  const scratches = new Map();
  /** Lets `fill` colour the pixels of an image, and draws that into its own area. */
  timeline.drawPixels = ({ wide, high, left, top }, fill) => {
    const picture = new ImageData(wide, high);
    fill(new Uint32Array(picture.data.buffer));
    const scratch = scratches.get(top) ?? document.createElement('canvas');
    scratches.set(top, scratch);
    scratch.width = wide;
    scratch.height = high;
    scratch.getContext('2d').putImageData(picture, 0, 0);
    context.globalAlpha = 1;
    context.drawImage(scratch, left, top);
  };

  const inkCache = new Map();
  /** A colour of the style sheet as the bytes of a pixel. */
  function inkOf(colour, alpha = 1) {
    const name = `${colour} ${alpha}`;
    const known = inkCache.get(name);
    if (known !== undefined) return known;
    const one = document.createElement('canvas').getContext('2d');
    one.fillStyle = colour;
    one.fillRect(0, 0, 1, 1);
    const { data: bytes } = one.getImageData(0, 0, 1, 1);
    bytes[3] = 255 * alpha;
    const [ink] = new Uint32Array(bytes.buffer);
    inkCache.set(name, ink);
    return ink;
  }
  timeline.inkOf = inkOf;

  /** Records the short operations as pixels, draws the others, and returns those that it drew. */
  function drawLane(list, pixels, colour) {
    const pxOfUs = plotWidth() / (state.until - state.from);
    const key = data.anomalies[state.anomaly]?.key ?? -1;
    const { starts, ends, shows, outcome, key: keys } = ops;
    const { from, until } = state;
    const long = [];
    for (let at = Math.max(0, firstFrom(list, state.from) - REACH); at < list.length; at++) {
      const i = list[at];
      const start = starts[i];
      if (start > until) break;
      if (shows[i] === 0 || ends[i] < from) continue;
      const isNear = key < 0 || keys[i] === key;
      if ((ends[i] - start) * pxOfUs >= 2) long.push(i, isNear ? NEAR_ALPHA : FAR_ALPHA);
      else pixels.set(Math.floor((start - from) * pxOfUs), outcome[i] + (isNear ? 3 : 0));
    }
    for (let at = 0; at < long.length; at += 2) {
      context.globalAlpha = long[at + 1];
      drawOp(long[at], colour);
    }
  }

  /** ok: filled. fail: hollow. info: fading, since its end is unknown. */
  function drawOp(i, colour) {
    const { left, top, wide, high } = box(i);
    const outcome = ops.outcome[i];
    context.fillStyle = colour.outcome[outcome];
    if (outcome === OUTCOME.fail && wide > 4) {
      context.strokeStyle = colour.outcome[outcome];
      context.fillStyle = colour.card;
      context.fillRect(left, top, wide, high);
      context.strokeRect(left + 0.5, top + 0.5, wide - 1, high - 1);
    } else if (outcome === OUTCOME.info && wide > 4) drawOpenEnd({ left, top, wide, high }, colour);
    else context.fillRect(left, top, wide, high);
    if (wide > TEXT_ROOM_MIN && high >= 10) drawText(i, colour);
  }

  function drawOpenEnd({ left, top, wide, high }, colour) {
    const fade = context.createLinearGradient(Math.max(left, LABEL_WIDTH), 0, left + wide, 0);
    fade.addColorStop(0, colour.outcome[OUTCOME.info]);
    fade.addColorStop(1, 'transparent');
    context.fillStyle = fade;
    context.fillRect(left, top, wide, high);
    context.fillStyle = colour.outcome[OUTCOME.info];
    context.fillRect(left, top, Math.min(2, wide), high);
    context.fillRect(left, top + high - 1.5, wide, 1.5);
  }

  function drawText(i, colour) {
    const { left, top, wide, high } = box(i);
    const strength = context.globalAlpha;
    const faint = strength < 0.5;
    context.globalAlpha = faint ? 0.75 : 1;
    context.fillStyle = ops.outcome[i] === OUTCOME.ok && !faint ? colour.card : colour.ink;
    context.font = font(11);
    const right = Math.min(left + wide, state.width) - 2;
    drawLabel(textOf(i), { left: Math.max(left, LABEL_WIDTH) + 4, right, middle: top + high / 2 + 0.5 });
    context.globalAlpha = strength;
  }

  /** With an outline, its number, and a line to the end of the run if it never completed. */
  function drawMarked(i, colour) {
    const { left, top, wide, high } = box(i);
    const number = ops.numbers.get(i);
    if (ops.outcome[i] === OUTCOME.info) {
      context.strokeStyle = colour.outcome[OUTCOME.info];
      context.setLineDash([4, 3]);
      context.beginPath();
      context.moveTo(left + wide, top + high / 2);
      context.lineTo(xOf(data.endUs), top + high / 2);
      context.stroke();
      context.setLineDash([]);
    }
    drawOp(i, colour);
    context.strokeStyle = number === undefined ? colour.ink : colour.mark;
    context.lineWidth = i === state.selected || i === state.hovered ? 3 : 2;
    context.strokeRect(left - 1, top - 1, wide + 2, high + 2);
    context.lineWidth = 1;
    if (number !== undefined) drawNumber(String(number), { x: left - 1, y: top, colour });
  }

  function drawNumber(text, { x, y, colour }) {
    context.beginPath();
    context.arc(Math.max(x, LABEL_WIDTH + 8), y, 7.5, 0, 2 * Math.PI);
    context.fillStyle = colour.mark;
    context.fill();
    context.fillStyle = colour.card;
    context.font = font(10, 700);
    context.textAlign = 'center';
    context.fillText(text, Math.max(x, LABEL_WIDTH + 8), y + 0.5);
  }

  function drawAxis(colour) {
    const { from, until, width } = state;
    context.fillStyle = colour.soft;
    context.strokeStyle = colour.soft;
    context.font = font(11);
    context.textAlign = 'center';
    context.beginPath();
    context.moveTo(LABEL_WIDTH, latencyBottom + 0.5);
    context.lineTo(width, latencyBottom + 0.5);
    for (const { us, text } of timeline.momentsIn(from, until, ((until - from) / plotWidth()) * TICK_ROOM)) {
      const x = xOf(us);
      context.moveTo(x, latencyBottom);
      context.lineTo(x, latencyBottom + 5);
      const half = context.measureText(text).width / 2;
      if (x + half < width) context.fillText(text, x, latencyBottom + 15);
    }
    context.moveTo(LABEL_WIDTH, lanesBottom + 0.5);
    context.lineTo(width, lanesBottom + 0.5);
    context.stroke();
  }
})();
