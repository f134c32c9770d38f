/**
 * Filters and sorts the run list of a static export by its query string, as the server would. Each row
 * carries its facets in a data attribute.
 */
(() => {
  const form = document.querySelector('.filters');
  const body = document.querySelector('.runs tbody');
  if (form === null || body === null) return;
  const query = Object.fromEntries(
    [...new URLSearchParams(location.search)].filter(([, value]) => value !== ''),
  );
  for (const [name, value] of Object.entries(query)) {
    const field = form.elements.namedItem(name);
    if (field !== null) field.value = value;
  }
  for (const select of form.querySelectorAll('select')) {
    select.addEventListener('change', () => form.requestSubmit());
  }

  const { q = '', from = '', until = '', sort = '' } = query;
  const words = q.toLowerCase().split(/\s+/);
  const rows = [...body.querySelectorAll('[data-facets]')].map((row) => ({
    row,
    ...JSON.parse(row.dataset.facets),
  }));
  const matches = ({ text, day, filters }) =>
    words.every((word) => text.includes(word)) &&
    (from === '' || day >= from) &&
    (until === '' || day <= until) &&
    Object.entries(filters).every(
      ([name, values]) => query[name] === undefined || values.includes(query[name]),
    );
  const selected = rows.filter(matches);
  const name = sort.replace(/^-/, '');
  const direction = sort.startsWith('-') ? -1 : 1;
  if (name !== '') {
    selected.sort(({ orders: { [name]: a } }, { orders: { [name]: b } }) => {
      if (a === b) return 0;
      if (a === null || b === null) return a === null ? 1 : -1;
      return a < b ? -direction : direction;
    });
  }
  body.replaceChildren(...selected.map(({ row }) => row));
  if (selected.length < rows.length) {
    document.querySelector('#runs h2').textContent =
      `${selected.length} of ${rows.length} run${rows.length === 1 ? '' : 's'}`;
  }
})();
