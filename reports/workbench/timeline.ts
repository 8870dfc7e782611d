/**
 * Draws throughput and latency over time, with the faults as bands. It is drawn once for each run and width, and the
 * time pane moves the cursor.
 */
import { isScoped } from '../../design/core/scoped-target.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { smoothedAt } from '../map/bins.ts';
import type { MapData, MapFault } from '../map/map-data.ts';
import { html, type Markup } from '../base/markup.ts';
import { length } from '../base/quantity.ts';
import type { Outcome } from './messages.ts';
import { namesOf } from './component-names.ts';
import { amount, listed } from './format.ts';

export const LEFT = 80;
export const RIGHT = 10;
export const HEIGHT = 246;
const TOP = 24;
const ANSWERS = { top: TOP + 8, bottom: 118 } as const;
const LATENCY = { top: 140, bottom: 220 } as const;
const POINTS = 240;
/** The average width of a label character. */
const LETTER = 6.4;

interface Scale {
  readonly x: (at: Micros) => number;
  readonly width: number;
}

/** Converts an x coordinate to a time. */
export const instantAt = (x: number, width: number, end: Micros): Micros =>
  Math.round(Math.max(0, Math.min(1, (x - LEFT) / (width - LEFT - RIGHT))) * end);

export function timelineOf(outcome: Outcome, design: Design, width: number): Markup {
  const { map } = outcome;
  const scale: Scale = { x: (at) => LEFT + ((width - LEFT - RIGHT) * at) / map.end, width };
  return html`<svg
    viewBox="0 0 ${width} ${HEIGHT}"
    width="${width}"
    height="${HEIGHT}"
    role="img"
    aria-label="Throughput and latency over time. The description and the tables have the same information."
  >
    ${bandsOf(map, scale)} ${answersOf(outcome, scale)} ${latencyOf(outcome, design, scale)} ${axisOf(map.end, scale)}
  </svg>`;
}

/** Draws one band for all faults with the same kind and time window. */
function bandsOf(map: MapData, { x, width }: Scale): Markup {
  const bands = new Map<string, MapFault[]>();
  for (const fault of map.faults) {
    const key = `${fault.at} ${fault.until} ${fault.word}`;
    bands.set(key, [...(bands.get(key) ?? []), fault]);
  }
  let free = 0;
  const drawn = [...bands.values()].map((faults) => {
    const { at, until, word } = faults[0] as MapFault;
    const names = namesOf(map, [...new Set(faults.flatMap(({ nodes }) => nodes))]);
    const said = `${listed(names, 2)} ${word}`;
    const from = x(at);
    const room = said.length * LETTER;
    const start = Math.min(from, width - room);
    const label = start < free ? '' : html`<text x="${start.toFixed(1)}" y="14" class="bad">${said}</text>`;
    if (label !== '') free = start + room + 8;
    const wide = Math.max(2, x(Math.min(map.end, until)) - from);
    return html`<rect
        x="${from.toFixed(1)}"
        y="${TOP - 4}"
        width="${wide.toFixed(1)}"
        height="${LATENCY.bottom - TOP + 4}"
        class="band"
        ><title>${said}</title></rect
      >${label}`;
  });
  return html`${drawn}`;
}

const middles = (end: Micros): readonly Micros[] => Array.from({ length: POINTS + 1 }, (_, i) => (i * end) / POINTS);

const pathOf = (points: readonly (readonly [number, number])[]): string =>
  points.map(([x, y], i) => `${i === 0 ? 'M' : 'L'}${x.toFixed(1)} ${y.toFixed(1)}`).join('');

/** Returns the offered and the successful requests per second at `at`. */
function faresOver(
  { map: { bins, parts }, users }: Outcome,
  at: Micros,
): { readonly due: number; readonly done: number } {
  const total = (lists: readonly (readonly number[])[]): number =>
    (lists.reduce((sum, list) => sum + smoothedAt(bins, list, at), 0) * 1e6) / bins.width;
  return { due: total(users.map((i) => parts[i]?.asked ?? [])), done: total(users.map((i) => parts[i]?.good ?? [])) };
}

/** Draws the throughput as an area. The gap up to the offered load is red. */
export function areasOf(
  outcome: Outcome,
  x: (at: Micros) => number,
  { top, bottom }: { readonly top: number; readonly bottom: number },
): Markup {
  const { end } = outcome.map;
  const fares = middles(end).map((at) => ({ at, ...faresOver(outcome, at) }));
  const most = Math.max(1e-9, ...fares.flatMap(({ due, done }) => [due, done]));
  const y = (value: number): number => bottom - ((bottom - top) * value) / most;
  const asked = fares.map(({ at, due }) => [x(at), y(due)] as const);
  const shared = fares.map(({ at, due, done }) => [x(at), y(Math.min(due, done))] as const);
  const done = fares.map((fare) => [x(fare.at), y(fare.done)] as const);
  const ground = `L${x(end).toFixed(1)} ${bottom}L${x(0).toFixed(1)} ${bottom}z`;
  return html`<path d="${pathOf([...asked, ...shared.toReversed()])}z" class="missing" /><path
      d="${pathOf(done)}${ground}"
      class="answered"
    /><path d="${pathOf(done)}" class="line" />`;
}

/** Returns the throughput and latency labels for the cursor. */
export function valuesAt(outcome: Outcome, at: Micros): readonly [answers: string, latency: string] {
  const { due, done } = faresOver(outcome, at);
  const took = outcome.latency.p99[Math.floor(at / outcome.map.bins.width)] ?? undefined;
  return [
    `${amount(Math.min(due, done))} of ${amount(due)}/s`,
    took === undefined ? 'no responses' : `p99 ${length(roundish(took))}`,
  ];
}

/** Rounds to two significant digits, which is enough for a chart label. */
const roundish = (us: number): number => Number(us.toPrecision(2));

function answersOf(outcome: Outcome, { x, width }: Scale): Markup {
  const markup = areasOf(outcome, x, ANSWERS);
  return html`${markup}
    <path d="M${LEFT} ${ANSWERS.bottom}H${width - RIGHT}" class="axis" />
    <text x="0" y="${ANSWERS.top + 4}" class="title">Throughput</text>
    <text x="0" y="${ANSWERS.top + 18}">requests/s</text>
    <text x="${LEFT - 6}" y="${ANSWERS.bottom}" class="end">0</text>`;
}

/**
 * Draws p50 and p99 on a logarithmic scale, because latency during an outage can be thousands of times the usual value.
 */
function latencyOf({ map, latency }: Outcome, design: Design, { x, width }: Scale): Markup {
  const { top, bottom } = LATENCY;
  const known = [...latency.p50, ...latency.p99].filter((value) => value !== null && value > 0) as number[];
  const promised = design.promises.find(({ name }) => name === 'latency')?.value;
  // With a limit for each client group, the chart shows the strictest.
  const targets = (isScoped(promised) ? Object.values(promised.scopes) : [promised ?? []].flat()) as {
    within: number;
  }[];
  const within = targets.length === 0 ? undefined : Math.min(...targets.map((target) => target.within));
  if (known.length === 0)
    return html`<text x="0" y="${top + 10}" class="title">Latency</text
      ><text x="${LEFT}" y="${top + 10}">No request succeeded.</text>`;
  const [low, high] = [Math.min(...known), Math.max(...known, within ?? 0) * 1.1];
  const y = (value: number): number =>
    bottom - ((bottom - top) * Math.log(Math.max(low, value) / low)) / Math.log(high / low || 2);
  const lineOf = (values: readonly (number | null)[]): string => {
    let isOpen = false;
    return values
      .map((value, i) => {
        if (value === null) {
          isOpen = false;
          return '';
        }
        const point = `${isOpen ? 'L' : 'M'}${x((i + 0.5) * map.bins.width).toFixed(1)} ${y(value).toFixed(1)}`;
        isOpen = true;
        return point;
      })
      .join('');
  };
  const limit =
    within === undefined
      ? ''
      : html`<path d="M${LEFT} ${y(within).toFixed(1)}H${width - RIGHT}" class="limit" /><text
            x="${width - RIGHT}"
            y="${(y(within) - 4).toFixed(1)}"
            class="end"
            >SLO: ${length(within)}</text
          >`;
  return html`<path d="${lineOf(latency.p50)}" class="line thin" /><path
      d="${lineOf(latency.p99)}"
      class="line"
    />${limit}
    <path d="M${LEFT} ${bottom}H${width - RIGHT}" class="axis" />
    <text x="0" y="${top + 6}" class="title">Latency</text>
    <text x="0" y="${top + 21}">p50, p99</text>

    <text x="${LEFT - 6}" y="${bottom}" class="end">${length(Number(low.toPrecision(1)))}</text>`;
}

const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600];
const WIDE = 70;

function axisOf(end: Micros, { x, width }: Scale): Markup {
  const seconds = end / 1e6;
  const most = Math.max(2, (width - LEFT) / WIDE);
  const step = STEPS.find((one) => seconds / one <= most) ?? 7_200;
  const marks = Array.from({ length: Math.floor(seconds / step) + 1 }, (_, i) => i * step);
  const inMinutes = step >= 60;
  return html`${marks.map((at) => html`<text x="${x(at * 1e6).toFixed(1)}" y="${HEIGHT - 8}" class="${at === seconds ? 'end' : 'mid'}">${inMinutes ? `${at / 60} min` : `${at} s`}</text>`)}`;
}
