/** Opens the timeline at the moment of the strip that the reader has clicked, or chosen by keyboard. */
(() => {
  const { timeline } = window.faultline;
  const link = document.querySelector('#strip a');
  if (timeline === undefined || link === null) return;
  const { endUs, anomalies, bands } = timeline.data;
  const drawing = link.querySelector('svg');
  const cursor = link.querySelector('.cursor');
  const SHOWN_SHARE = 0.1;
  const KEY_STEPS = { ArrowLeft: -0.02, ArrowRight: 0.02, Home: -1, End: 1 };

  /** What Enter opens: the leading anomaly until the cursor moves, and then this share of the run. */
  let cursorPin = anomalies.length === 0 ? null : link.querySelector('[data-anomaly="0"]');
  let cursorShare = 0;

  function moveCursor(share) {
    cursorShare = Math.min(1, Math.max(0, share));
    for (const name of ['x1', 'x2']) cursor.setAttribute(name, `${100 * cursorShare}%`);
  }
  moveCursor(
    cursorPin ? Number.parseFloat(cursorPin.getAttribute('x')) / 100 : (bands[0]?.from ?? 0) / endUs,
  );

  link.addEventListener('keydown', (event) => {
    if (!Object.hasOwn(KEY_STEPS, event.key) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    cursorPin = null;
    moveCursor(cursorShare + KEY_STEPS[event.key]);
    document.querySelector('#strip output').value = `At ${((cursorShare * endUs) / 1e6).toFixed(3)} s`;
  });

  link.addEventListener('click', (event) => {
    event.preventDefault();
    // A click that a key has caused has no position.
    const isByKey = event.detail === 0;
    const pin = isByKey ? cursorPin : event.target.closest('[data-anomaly]');
    const { left, width } = drawing.getBoundingClientRect();
    const share = isByKey ? cursorShare : (event.clientX - left) / width;
    // The new history entry lets Back return to the strip.
    history.pushState(null, '', '#timeline');
    timeline.open();
    if (pin === null) timeline.show((share - SHOWN_SHARE / 2) * endUs, (share + SHOWN_SHARE / 2) * endUs);
    else timeline.showAnomaly(Number(pin.dataset.anomaly) - timeline.state.anomaly);
  });
})();
