/** A module with a live binding. */
export let count = 0;
export function increment() {
  count++;
}
