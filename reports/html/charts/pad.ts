/**
 * The drawing surface: d3 over an in-memory DOM, loaded only to render a report. That DOM is
 * `tools/build/substitutes/chart-dom.mjs`, which supports only the methods that `Selection` declares.
 */
import type { D3, D3Node, Selection } from 'd3-node';

export interface Pad {
  readonly d3: D3;
  /** A drawing as wide as its surroundings and `height` pixels high, as markup. */
  draw(options: { readonly height: number; readonly label: string }, fill: (svg: Selection) => void): string;
}

export async function openPad(): Promise<Pad> {
  const { D3Node } = await import('#d3-node');
  return padOn(new D3Node());
}

export function padOn(page: D3Node): Pad {
  return {
    d3: page.d3,
    draw({ height, label }, fill) {
      const svg = page.createSVG().attr('width', '100%').attr('height', height).attr('class', 'chart');
      svg.attr('role', 'img').attr('aria-label', label);
      fill(svg);
      const markup = svg.node()?.outerHTML ?? '';
      svg.remove();
      return markup;
    },
  };
}
