/** Checks what a reader sees of a failure before scrolling or opening anything. */
import { D3Node } from 'd3-node';
import { expect } from 'vitest';
import { type Anomaly, mismatchView, type ReportInput } from '../../src/index.ts';
import html from '../html/index.ts';

/** The texts of the two sides of a mismatch. */
export interface Sides {
  readonly expected: string;
  readonly observed: string;
}

const COLLAPSED = 'details:not([open])';

/** Undefined unless the anomaly declares a mismatch that can be shown. */
export function sidesOf({ mismatch }: Anomaly): Sides | undefined {
  const view = mismatchView(mismatch);
  const [expected, observed] = [view?.expected, view?.observed].map((parts) =>
    parts?.map(({ text }) => text).join(''),
  );
  return expected === undefined || observed === undefined ? undefined : { expected, observed };
}

/**
 * Renders a run whose first anomaly leads the report. The first screen must show both sides of its mismatch,
 * and a picture must have each of its operations. Returns the sides as the page shows them.
 */
export async function expectFirstScreen(run: ReportInput): Promise<Sides> {
  const anomaly = run.result.results.flatMap(({ anomalies }) => anomalies)[0]!;
  // jsdom cannot parse modern CSS, and prints each style sheet that it rejects.
  const { document } = new D3Node({
    container: (await html.render(run)).replace(/<style>.*?<\/style>/gs, ''),
  });
  const visible = (selector: string) => {
    const within = (scope: string) => [
      ...document.querySelectorAll(`header.hero ${scope} ${selector}, div.first ${scope} ${selector}`),
    ];
    const hidden = within(COLLAPSED);
    return within('').filter((element) => !hidden.includes(element));
  };
  const textOf = (selector: string): string =>
    visible(selector)
      .map(({ textContent }) => textContent)
      .join(' ');
  const shown = { expected: textOf('.mismatch .expected'), observed: textOf('.mismatch .observed') };
  expect(shown).toEqual(sidesOf(anomaly));
  expect(shown.observed).not.toBe(shown.expected);
  expect(textOf('.mismatch .observed b'), 'the marked difference').not.toBe('');
  const isDrawn = (op: number): boolean =>
    visible(`.swimlanes [data-op="${op}"]`).length > 0 ||
    new RegExp(`\\bop ${op}\\b`).test(textOf('.picture'));
  expect(
    [...anomaly.ops, ...(anomaly.mismatch?.ops ?? [])].filter((op) => !isDrawn(op)),
    'operations without a picture',
  ).toEqual([]);
  return shown;
}
