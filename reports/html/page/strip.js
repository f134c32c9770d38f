/** Opens the timeline at the moment of the strip that the reader has clicked, or chosen by keyboard. */
(() => {
  const { timeline } = window.faultline;
  const track = document.querySelector('#strip .track');
  if (timeline === undefined || track === null) return;
  const { endUs, bands } = timeline.data;
  const cursor = track.querySelector('.cursor');
  const SHOWN_SHARE = 0.1;
  const KEY_STEPS = { ArrowLeft: -0.02, ArrowRight: 0.02, Home: -1, End: 1 };

  /** What Enter opens: the leading anomaly until the cursor moves, and then this share of the run. */
  let cursorPin = track.querySelector('[data-anomaly="0"]');
  let cursorShare = 0;

  function moveCursor(share) {
    cursorShare = Math.min(1, Math.max(0, share));
    for (const name of ['x1', 'x2']) cursor.setAttribute(name, `${100 * cursorShare}%`);
    track.ariaValueNow = Math.round(100 * cursorShare);
    track.ariaValueText = `${((cursorShare * endUs) / 1e6).toFixed(3)} s; Enter opens the timeline`;
  }

  function openTimeline(pin, share) {
    // The new history entry lets Back return to the strip.
    history.pushState(null, '', '#timeline');
    timeline.open();
    if (pin === null) timeline.show((share - SHOWN_SHARE / 2) * endUs, (share + SHOWN_SHARE / 2) * endUs);
    else timeline.showAnomaly(Number(pin.dataset.anomaly) - timeline.state.anomaly);
  }

  track.addEventListener('keydown', (event) => {
    if (event.key === 'Enter') return openTimeline(cursorPin, cursorShare);
    if (!Object.hasOwn(KEY_STEPS, event.key) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    cursorPin = null;
    moveCursor(cursorShare + KEY_STEPS[event.key]);
  });

  track.addEventListener('click', ({ target, clientX }) => {
    const { left, width } = track.querySelector('svg').getBoundingClientRect();
    openTimeline(target.closest('[data-anomaly]'), (clientX - left) / width);
  });

  // Without a timeline to open, the strip stays a picture.
  track.setAttribute('role', 'slider');
  track.tabIndex = 0;
  const firstFaultShare = (bands[0]?.from ?? 0) / endUs;
  moveCursor(cursorPin === null ? firstFaultShare : Number.parseFloat(cursorPin.getAttribute('x')) / 100);
})();
