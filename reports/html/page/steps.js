/** The step viewer: selects a step by pointer or keyboard, and shows its details and source. */
(() => {
  const root = document.getElementById('steps');
  if (root === null) return;
  const { details, frames } = JSON.parse(document.getElementById('steps-data').textContent);
  const list = root.querySelector('.step-list');
  const panel = root.querySelector('.step-details');
  const filter = root.querySelector('input[type=search]');
  const showsAll = root.querySelector('input[type=checkbox]');
  const rows = [...list.children];
  const KEY_KINDS = ['operation', 'result', 'fault'];
  const PAGE = 10;
  /** The row that stands for each run of folded steps, with those steps. */
  const folds = new Map();
  const expanded = new Set();
  let selected = null;

  function element(tag, text, className) {
    const made = document.createElement(tag);
    if (text !== undefined) made.textContent = text;
    if (className !== undefined) made.className = className;
    return made;
  }

  function excerptOf({ line, excerpt }) {
    if (excerpt === undefined) return element('p', 'The source is not available.', 'note');
    const block = element('pre', undefined, 'excerpt');
    // A long line scrolls, which needs the focus on a keyboard.
    block.tabIndex = 0;
    for (const [i, text] of excerpt.lines.entries()) {
      const number = excerpt.firstLine + i;
      const row = element(number === line ? 'mark' : 'span', `${text}\n`);
      row.dataset.line = number;
      block.append(row);
    }
    return block;
  }

  function sourceOf({ stack, site }) {
    if (stack.length === 0) return [];
    const holder = element('div');
    const buttons = stack.map((index) => {
      const { file, line, name } = frames[index];
      const button = element('button', `${file}:${line} ${name}`.trim());
      button.type = 'button';
      button.addEventListener('click', () => {
        for (const each of buttons) each.setAttribute('aria-pressed', each === button);
        holder.replaceChildren(excerptOf(frames[index]));
      });
      return button;
    });
    (buttons[site] ?? buttons[0]).click();
    const calls = element('div', undefined, 'call-stack');
    calls.append(...buttons);
    return [element('h4', 'Source'), holder, element('h4', 'Call stack'), calls];
  }

  function show(step) {
    const fields = element('dl');
    for (const [label, text, tag = 'span'] of step.fields) {
      const value = element('dd');
      value.append(element(tag === 'code' ? 'code' : 'span', text));
      fields.append(element('dt', label), value);
    }
    const notes = step.notes.map((note) => element('p', note, 'fate'));
    panel.replaceChildren(element('h4', step.heading), ...notes, fields, ...sourceOf(step));
    panel.scrollTop = 0;
  }

  const visibleRows = () => rows.filter((row) => !row.hidden);

  function select(row) {
    const visible = visibleRows();
    selected?.removeAttribute('aria-selected');
    selected = row ?? null;
    root.querySelector('.step-position').textContent =
      selected === null ? 'No step matches' : `Step ${visible.indexOf(row) + 1} of ${visible.length}`;
    if (selected === null) {
      list.removeAttribute('aria-activedescendant');
      panel.replaceChildren();
      return;
    }
    row.setAttribute('aria-selected', 'true');
    list.setAttribute('aria-activedescendant', row.id);
    show(details[rows.indexOf(row)]);
    // `scrollIntoView` would scroll the page too.
    const margin = Math.min(row.offsetHeight, list.clientHeight / 4);
    const lowest = row.offsetTop + row.offsetHeight + margin - list.clientHeight;
    list.scrollTop = Math.min(Math.max(list.scrollTop, lowest), row.offsetTop - margin);
  }

  function move(by) {
    const visible = visibleRows();
    select(visible[Math.min(Math.max(visible.indexOf(selected) + by, 0), visible.length - 1)]);
  }

  function jump(direction) {
    const visible = direction > 0 ? visibleRows() : visibleRows().reverse();
    const next = visible
      .slice(visible.indexOf(selected) + 1)
      .find((row) => KEY_KINDS.includes(row.dataset.kind));
    if (next !== undefined) select(next);
  }

  function addFolds() {
    const runs = [[]];
    for (const row of rows) {
      if ('folded' in row.dataset) runs.at(-1).push(row);
      else runs.push([]);
    }
    for (const run of runs.filter(({ length }) => length > 0)) {
      const fold = element('li', `▸ ${run.length} ${run.length === 1 ? 'step' : 'steps'}`, 'step-fold');
      // The checkbox does the same for a keyboard or a screen reader.
      fold.setAttribute('aria-hidden', 'true');
      run[0].before(fold);
      folds.set(fold, run);
    }
  }

  function onClick(row) {
    const run = folds.get(row);
    if (run !== undefined) {
      for (const each of [row, ...run]) {
        expanded.add(each);
        each.hidden = each === row;
      }
    }
    select(run?.[0] ?? row);
  }

  function applyFilters() {
    const isUnfolded = (row) => showsAll.checked || filter.value.trim() !== '' || expanded.has(row);
    for (const fold of folds.keys()) fold.hidden = isUnfolded(fold);
    const words = filter.value.toLowerCase().split(/\s+/);
    for (const [i, row] of rows.entries()) {
      const text = `${row.textContent} ${details[i].fields.map(([, value]) => value)}`.toLowerCase();
      row.hidden =
        ('folded' in row.dataset && !isUnfolded(row)) || !words.every((word) => text.includes(word));
    }
    const from = Math.max(0, rows.indexOf(selected));
    select(rows.slice(from).find((row) => !row.hidden) ?? visibleRows().at(-1));
  }

  const KEYS = {
    ArrowDown: () => move(1),
    ArrowUp: () => move(-1),
    ArrowRight: () => jump(1),
    ArrowLeft: () => jump(-1),
    PageDown: () => move(PAGE),
    PageUp: () => move(-PAGE),
    Home: () => move(-rows.length),
    End: () => move(rows.length),
  };
  list.addEventListener('keydown', (event) => {
    if (!Object.hasOwn(KEYS, event.key) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    KEYS[event.key]();
  });
  list.addEventListener('click', ({ target }) => target.closest('li') && onClick(target.closest('li')));
  for (const button of root.querySelectorAll('[data-move]')) {
    const by = button.dataset.move;
    button.addEventListener('click', () => (by === 'key' ? jump(1) : move(Number(by))));
  }
  filter.addEventListener('input', applyFilters);
  showsAll?.addEventListener('change', () => {
    expanded.clear();
    applyFilters();
  });
  addFolds();
  const lastWith = (mark) => visibleRows().findLast((row) => mark in row.dataset);
  // A witness starts with harmless operations, and ends with the one that reveals the anomaly.
  select(lastWith('main') ?? lastWith('cited') ?? lastWith('witness') ?? visibleRows().at(-1));
  if (selected !== null) list.scrollTop = selected.offsetTop - list.clientHeight / 2;
})();
