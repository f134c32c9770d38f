/** Puts a generated table between the two markers of a page that is otherwise not generated. */

const TABLE = /(<!-- table: .*-->\n)[\s\S]*?(<!-- end of table -->)/;

export function markdownTable(header: readonly string[], rows: readonly string[][]): string {
  return [header, header.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('');
}

export function withTable(page: string, header: readonly string[], rows: readonly string[][]): string {
  if (!TABLE.test(page)) throw new Error('the page has no markers for the table');
  return page.replace(TABLE, (_, begin, end) => `${begin}\n${markdownTable(header, rows)}\n${end}`);
}
