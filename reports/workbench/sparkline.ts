/** Draws the throughput of a variant as a small area chart. The gap up to the offered load is red. */
import { smoothedAt } from '../map/smoothing.ts';
import { html, type Markup } from '../base/markup.ts';
import type { Outcome } from './messages.ts';

const WIDTH = 220;
const HEIGHT = 34;
const POINTS = 110;

const pathOf = (points: readonly (readonly [number, number])[]): string =>
  points.map(([x, y], i) => `${i === 0 ? 'M' : 'L'}${x.toFixed(1)} ${y.toFixed(1)}`).join('');

export function sparklineOf({ map: { bins, parts, end }, users }: Outcome): Markup {
  const samples = Array.from({ length: POINTS + 1 }, (_, i) => {
    const total = (series: 'asked' | 'good'): number =>
      users.reduce((sum, user) => sum + smoothedAt(bins, parts[user]?.[series] ?? [], (i * end) / POINTS), 0);
    return { x: (i * WIDTH) / POINTS, due: total('asked'), done: total('good') };
  });
  const most = Math.max(1e-9, ...samples.flatMap(({ due, done }) => [due, done]));
  const y = (value: number): number => HEIGHT - ((HEIGHT - 2) * value) / most;
  const offered = samples.map(({ x, due }) => [x, y(due)] as const);
  const shared = samples.map(({ x, due, done }) => [x, y(Math.min(due, done))] as const);
  const succeeded = pathOf(samples.map(({ x, done }) => [x, y(done)]));
  return html`<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
    <path d="${pathOf([...offered, ...shared.toReversed()])}z" class="missing" />
    <path d="${succeeded}V${HEIGHT}H0z" class="answered" />
    <path d="${succeeded}" class="line" />
  </svg>`;
}
