/**
 * The charts of a run as standalone files, each with a title and a legend. Other programs support less CSS
 * than a browser, so variables are inlined and one data unit is one pixel.
 */
import { type ChartFile, knownToXml, type ReportInput, type RunResult, testedName } from '../../src/index.ts';
import { readAsset } from './assets.ts';
import { INNER_WIDTH } from './charts/frame.ts';
import { latencyPanels } from './charts/latency.ts';
import { openPad } from './charts/pad.ts';
import { plotsOf } from './charts/plot.ts';
import { rateChart } from './charts/rate.ts';
import { bandsOf, coloursOf, endOf } from './views/bands.ts';
import { withDatedFaults } from './views/dated-faults.ts';
import { latenciesOf, OUTCOMES } from './views/latency.ts';
import { ratesOf } from './views/rate.ts';
import { lastOpMs } from './views/timeline.ts';

/** Space for the title and legend above a chart, and for its axis labels. */
const MARGIN = { top: 64, right: 40, bottom: 16, left: 80 } as const;
/** Space for a legend key, and for each character of its name. */
const KEY_PX = 32;
const SIGN_PX = 7;
const PX_PER_REM = 16;
/** Sharp on a high-density screen. */
const PNG_ZOOM = 2;

interface Drawing {
  readonly name: string;
  readonly title: string;
  readonly svg: string;
  /** Set if it shows something other than outcomes. */
  readonly keys?: readonly Key[];
}

interface Key {
  readonly name: string;
  readonly colour: string;
  /** The CSS class that colours it. */
  readonly kind?: string;
}

/** Empty if there are no client operations. */
export async function chartFiles(input: ReportInput): Promise<ChartFile[]> {
  const { default: Handlebars } = await import('#handlebars');
  const { renderAsync } = await import('@resvg/resvg-js');
  const render = Handlebars.compile(readAsset('templates/chart-file.hbs'), { strict: true });
  const { scenario } = input.result;
  const subject = `${testedName(scenario)}, seed ${scenario.seed}`;
  const frame = { style: plain(chartStyle()), innerWidth: INNER_WIDTH };
  const files = (await drawingsOf(withDatedFaults(input))).map(
    async ({ name, title, svg, keys }): Promise<ChartFile> => {
      const height = Number(/ height="(\d+)"/.exec(svg)![1]) + MARGIN.top + MARGIN.bottom;
      const width = INNER_WIDTH + MARGIN.left + MARGIN.right;
      const text = render({
        ...frame,
        keys: legendOf(input.result, keys),
        title: `${title}: ${subject}`,
        width,
        height,
        margin: MARGIN,
        svg,
      });
      const file = knownToXml(text.replaceAll('&nbsp;', '&#160;'));
      const image = await renderAsync(file, { fitTo: { mode: 'zoom', value: PNG_ZOOM } });
      return { name, svg: file, png: image.asPng() };
    },
  );
  return Promise.all(files);
}

async function drawingsOf({ result, history }: ReportInput): Promise<Drawing[]> {
  const endMs = endOf(result, lastOpMs(history));
  const latencies = latenciesOf(history, endMs);
  if (latencies.panels.length === 0) return [];
  const chart = { endMs, bands: bandsOf(result, endMs) };
  const pad = await openPad();
  const panels = latencyPanels(pad, latencies, chart);
  const names = panels.map(({ title }) => `latency-${title.replaceAll(/\W+/g, '-')}`);
  const plots = (await plotsOf(result.results, chart)) ?? [];
  return [
    { name: 'rate', title: 'Operations per second', svg: rateChart(pad, ratesOf(history, endMs), chart) },
    ...panels.map(({ title, svg }, i) => ({
      name: names.indexOf(names[i]!) === i ? names[i]! : `${names[i]}-${i}`,
      title: `Latency of ${title}`,
      svg,
    })),
    ...plots.map(({ title, lines, svg }, i) => ({
      name: `figure-${i + 1}`,
      title,
      svg,
      keys: lines.map(({ name, colour }) => ({ name, colour: 'currentColor', kind: `line-${colour}` })),
    })),
  ];
}

function legendOf(result: RunResult, own?: readonly Key[]) {
  const outcomes = OUTCOMES.map((name) => ({ name, colour: plain(`var(--${name})`) }));
  const faults = [...coloursOf(result)].map(([name, colour]) => ({
    name,
    colour: plain(`var(--fault-${colour})`),
  }));
  const keys = [...(own ?? outcomes), ...faults];
  const widthOf = (some: readonly Key[]) =>
    some.reduce((sum, { name }) => sum + KEY_PX + SIGN_PX * name.length, 0);
  return keys.map((key, i) => ({ kind: '', ...key, x: widthOf(keys.slice(0, i)) }));
}

/**
 * The page's chart styles. There a fault's colour is inherited through a variable; here each has its own
 * rules.
 */
function chartStyle(): string {
  const sheet = readAsset('page/charts.css');
  const charts = sheet.slice(sheet.indexOf('\n.chart {')).split('@media')[0]!;
  const rules = charts.match(/[^{}]+\{[^{}]*\}/g)!;
  const colours = [...sheet.matchAll(/--fault: (var\(--fault-\d\))/g)].map(([, colour]) => colour!);
  return rules
    .flatMap((rule) =>
      rule.includes('var(--fault)')
        ? colours.map((colour, i) => rule.replace('.band', `.fault-${i}`).replace('var(--fault)', colour))
        : [rule],
    )
    .join('');
}

/** The styles with the light theme's colours inlined, and all lengths in pixels. */
function plain(style: string): string {
  const [day] = readAsset('page/base.css').split('@media');
  const values = new Map([...day!.matchAll(/(--[\w-]+): ([^;]+);/g)].map(([, name, value]) => [name, value]));
  return style
    .replaceAll(/var\((--[\w-]+)\)/g, (_, name) => values.get(name)!)
    .replaceAll(/([\d.]+)rem/g, (_, length) => `${Number(length) * PX_PER_REM}px`);
}
