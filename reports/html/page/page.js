/** Copies commands, and links the operations of a witness to the timeline. */
(() => {
  const SHOWN_MS = 1500;

  /** If the clipboard is unavailable, selects the text so that one key press copies it. */
  async function copy(button) {
    const source = document.getElementById(button.dataset.copy);
    let feedback = 'Copied';
    try {
      await navigator.clipboard.writeText(source.textContent);
    } catch {
      getSelection().selectAllChildren(source);
      if (!document.execCommand('copy')) feedback = 'Press Ctrl+C';
    }
    const label = button.textContent;
    button.textContent = feedback;
    button.disabled = true;
    setTimeout(() => {
      button.textContent = label;
      button.disabled = false;
    }, SHOWN_MS);
  }

  // A page that refreshes itself gets new buttons.
  document.addEventListener('click', ({ target }) => {
    const button = target instanceof Element ? target.closest('[data-copy]') : null;
    if (button !== null) copy(button);
  });

  /** Expands the section that the URL names. */
  function reveal() {
    const section = document.getElementById(location.hash.slice(1))?.closest('details.section');
    if (section) section.open = true;
  }
  addEventListener('hashchange', reveal);
  reveal();
  addEventListener('beforeprint', () => {
    for (const section of document.querySelectorAll('details.section')) section.open = true;
  });

  function show(row) {
    const detail = Number(row.dataset.op);
    document.dispatchEvent(new CustomEvent('show-operation', { detail }));
  }

  for (const row of document.querySelectorAll('[data-op]')) {
    // The timeline shows the original run, whose operations have other numbers.
    if (row.closest('[data-another-run]')) continue;
    row.tabIndex = 0;
    row.title = 'Show it in the timeline';
    row.addEventListener('click', () => show(row));
    row.addEventListener('keydown', (event) => {
      if (event.key === 'Enter') show(row);
    });
  }
})();
