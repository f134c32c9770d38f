/**
 * Slants each message of a Lamport diagram from its row down to where it arrives. That depends on the zoom
 * level and on how the text wraps, so it is drawn here; without scripts the arrows stay horizontal.
 */
(() => {
  const SVG = 'http://www.w3.org/2000/svg';
  /** The vertical centre of a row's markers. */
  const MIDDLE = 11;
  const HEAD = 8;

  /** The visible rows of one run, with their positions in the container. */
  function rowsOf(container, side) {
    const origin = container.getBoundingClientRect();
    return [...container.querySelectorAll(`li[data-side="${side}"][data-at]`)].flatMap((item) => {
      const box = item.querySelector('svg').getBoundingClientRect();
      if (box.width === 0) return [];
      const { at, flight } = item.dataset;
      const bottom = item.getBoundingClientRect().bottom - origin.top;
      return [
        { atMs: Number(at), flight, x: box.left - origin.left, y: box.top - origin.top + MIDDLE, bottom },
      ];
    });
  }

  /** At the row of the same instant, or else between the rows before and after. */
  function arrivalY(rows, sent, arrivesMs) {
    const next = rows.findIndex(({ atMs }, i) => i > sent && atMs >= arrivesMs);
    if (next < 0) return rows.at(-1).bottom;
    return rows[next].atMs === arrivesMs ? rows[next].y : rows[next - 1].bottom;
  }

  function arrow(x1, y1, x2, y2) {
    const length = Math.hypot(x2 - x1, y2 - y1) || 1;
    const [dx, dy] = [((x2 - x1) / length) * HEAD, ((y2 - y1) / length) * HEAD];
    const path = document.createElementNS(SVG, 'path');
    const head = `M${x2} ${y2}l${-dx - dy * 0.4} ${-dy + dx * 0.4}l${dy * 0.8} ${-dx * 0.8}z`;
    path.setAttribute('d', `M${x1} ${y1}L${x2 - dx} ${y2 - dy}${head}`);
    return path;
  }

  function arrowsOf(rows) {
    return rows.flatMap(({ flight, x, y }, i) => {
      if (flight === undefined) return [];
      const [from, to, arrivesMs] = flight.split(' ').map(Number);
      return [arrow(x + from, y, x + to, arrivalY(rows, i, arrivesMs))];
    });
  }

  for (const container of document.querySelectorAll('.lamport-rows:has([data-flight])')) {
    const overlay = document.createElementNS(SVG, 'svg');
    overlay.setAttribute('class', 'flights');
    overlay.setAttribute('aria-hidden', 'true');
    container.prepend(overlay);
    const draw = () =>
      overlay.replaceChildren(
        ...['past', 'fails', 'passes'].flatMap((side) => arrowsOf(rowsOf(container, side))),
      );
    // Zooming changes the height.
    new ResizeObserver(draw).observe(container);
  }
})();
