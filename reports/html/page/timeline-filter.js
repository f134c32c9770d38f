/** Filters operations, and lists the visible operations and log lines as text. */
(() => {
  const { timeline } = window.faultline;
  if (timeline === undefined) return;
  const { data, state, ops, OUTCOMES, text, textOf, factsOf, momentOf } = timeline;
  const form = document.getElementById('timeline-filter');
  const count = document.getElementById('timeline-count');
  const logList = document.getElementById('timeline-logs');
  const opList = document.getElementById('timeline-ops');
  const LINES_MAX = 200;

  /** The filter values by field; an empty one matches everything. */
  function wanted() {
    const fields = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, value.trim()]));
    return { ...fields, text: (fields.text ?? '').toLowerCase() };
  }

  function filter() {
    const { f, outcome, node, key, process, text: words } = wanted();
    const fCode = data.texts.indexOf(f);
    const outcomeCode = OUTCOMES.indexOf(outcome);
    const nodeCode = data.nodes.indexOf(node);
    const has = data.texts.map((each) => each.toLowerCase().includes(words));
    const hasText = (i) =>
      [ops.f[i], ops.argument[i], ops.output[i], ops.error[i], ops.key[i]].some(
        (code) => code >= 0 && has[code],
      );
    let passed = 0;
    for (let i = 0; i < ops.count; i++) {
      const fits =
        (f === '' || ops.f[i] === fCode) &&
        (outcome === '' || ops.outcome[i] === outcomeCode) &&
        (nodeCode < 0 || !data.hasServingNodes || text(ops.node[i]) === node) &&
        (key === '' || text(ops.key[i]) === key) &&
        (process === '' || String(ops.process[i]) === process) &&
        (words === '' || hasText(i));
      ops.shows[i] = fits ? 1 : 0;
      if (fits) passed++;
    }
    state.node = nodeCode;
    state.isFiltered = passed < ops.count;
    const counted = timeline.countOf(timeline.shownIn(0, Infinity)).toLocaleString('en');
    const share = `${timeline.isSampled ? 'about ' : ''}${counted} of ${data.total.toLocaleString('en')}`;
    count.textContent = state.isFiltered ? share : '';
    timeline.askToDraw();
  }

  function element(name, content, className = '') {
    const made = document.createElement(name);
    made.textContent = content;
    if (className !== '') made.className = className;
    return made;
  }

  function cut(list, total) {
    if (total > LINES_MAX) list.append(element('li', `and ${total - LINES_MAX} more: zoom in`));
    if (total === 0) list.append(element('li', 'none'));
  }

  /** A line is free text, or the name of an event followed by each key and its value. */
  function partsOfLine(line) {
    if (typeof line === 'string') return [['span', line]];
    return line.map((part, i) =>
      i === 0 ? ['b', `${part} `] : i % 2 ? ['i', `${part}=`] : ['span', `${part} `],
    );
  }

  function listLogs() {
    const { at, node, text: lines } = data.logs;
    const { text: words } = wanted();
    logList.replaceChildren();
    let total = 0;
    at.forEach((us, i) => {
      const isIn = us >= state.from && us <= state.until && (state.node < 0 || node[i] === state.node);
      if (!isIn) return;
      const parts = partsOfLine(lines[i]);
      const shownText = parts.map(([, part]) => part).join('');
      if (!shownText.toLowerCase().includes(words)) return;
      total++;
      if (total > LINES_MAX) return;
      const line = element('li', '');
      const content = element('bdi', '');
      content.append(...parts.map(([tag, part]) => element(tag, part)));
      line.append(element('time', momentOf(us)), element('b', data.nodes[node[i]]), content);
      logList.append(line);
    });
    cut(logList, total);
  }

  function listOps() {
    const shown = timeline.shownIn(state.from, state.until);
    opList.replaceChildren();
    for (const i of shown.subarray(0, LINES_MAX)) {
      const facts = factsOf(i).filter(([name]) =>
        ['key', 'outcome', 'process', 'node', 'took'].includes(name),
      );
      const line = element('li', '', ops.numbers.has(i) ? 'marked' : '');
      const rest = facts.map(([name, value]) => `${name} ${value}`).join(', ');
      line.append(
        element('time', momentOf(ops.starts[i])),
        element('bdi', textOf(i)),
        element('small', rest),
      );
      opList.append(line);
    }
    cut(opList, shown.length);
  }

  /** A list is built only when it is open. */
  function list() {
    if (logList.closest('details').open) listLogs();
    if (opList.closest('details').open) listOps();
  }

  form.addEventListener('input', filter);
  form.addEventListener('submit', (event) => event.preventDefault());
  form.addEventListener('reset', () => setTimeout(filter));
  document.addEventListener('view-settled', list);
  for (const details of [logList, opList]) details.closest('details').addEventListener('toggle', list);
  list();
})();
