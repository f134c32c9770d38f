/** Returns a function that runs asynchronous tasks one at a time, in order. */
export function serial() {
  let last = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}
