/** Executes a transaction on a copy of a database. Returns that copy, and the transaction with its reads. */
export function execute(database, txn) {
  const after = { ...database };
  const completed = txn.map(([f, key, value]) => {
    if (f === 'r') return [f, key, after[key] ?? null];
    after[key] = f === 'append' ? [...(after[key] ?? []), value] : value;
    return [f, key, value];
  });
  return { after, completed };
}
