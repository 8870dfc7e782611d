/** The dashboard, with the time cursor and the playback controls. */
import type { Micros } from '../../sim/base/time.ts';
import { mountDashboard } from '../page/dashboard.ts';
import { setText, byId } from './elements.ts';
import type { CheckResult, Outcome } from './messages.ts';
import { firstChart } from './violation.ts';
import { clock } from './format.ts';

/** The playback duration of the whole run, in milliseconds. */
const PLAYED_IN = 25_000;

export class TimePane {
  readonly #slider = byId<HTMLInputElement>('at');
  readonly #button = byId('play');
  readonly #dashboard: ReturnType<typeof mountDashboard>;
  readonly #moveTo: (at: Micros) => void;
  #drawn:
    | { readonly outcomes: readonly Outcome[]; readonly variant: number; readonly leading: CheckResult | undefined }
    | undefined;
  #end: Micros = 1;
  #at: Micros = 0;
  #playing = false;

  constructor(on: { readonly moveTo: (at: Micros) => void; readonly select: (name: string | undefined) => void }) {
    this.#moveTo = on.moveTo;
    this.#dashboard = mountDashboard(byId('dashboard'), {
      onSelect: on.select,
      onTime: (at) => this.#scrubTo(at),
      componentsRoot: byId('component'),
    });
    this.#slider.addEventListener('input', () => this.#scrubTo(Number(this.#slider.value)));
    this.#button.addEventListener('click', () => (this.#playing ? this.stop() : this.#play()));
  }

  /** `spoken` describes the current state for screen readers. */
  draw(
    outcomes: readonly Outcome[],
    variant: number,
    leading: CheckResult | undefined,
    { at, spoken }: { readonly at: Micros; readonly spoken: string },
  ): void {
    const outcome = outcomes[variant] as Outcome;
    const { end } = outcome.map;
    const others = outcomes.toSpliced(variant, 1);
    if (this.#drawn?.outcomes !== outcomes || this.#drawn.variant !== variant || this.#drawn.leading !== leading)
      this.#dashboard.show(outcome.dashboard, others, firstChart(outcome, leading, others));
    this.#drawn = { outcomes, variant, leading };
    this.#dashboard.setTime(at);
    this.#end = end;
    this.#at = at;
    this.#slider.max = String(end);
    this.#slider.step = String(Math.max(1, Math.round(end / 400)));
    this.#slider.value = String(at);
    this.#slider.setAttribute('aria-valuetext', `${clock(at, end)}: ${spoken}`);
  }

  select(component: string | undefined): void {
    this.#dashboard.select(component);
  }

  stop(): void {
    this.#playing = false;
    this.#showState();
  }

  #scrubTo(at: Micros): void {
    this.stop();
    this.#moveTo(at);
  }

  #play(): void {
    this.#playing = true;
    this.#showState();
    if (this.#at >= this.#end) this.#moveTo(0);
    let last = performance.now();
    const frame = (now: number): void => {
      if (!this.#playing) return;
      this.#moveTo(Math.min(this.#end, this.#at + ((now - last) / PLAYED_IN) * this.#end));
      last = now;
      if (this.#at >= this.#end) this.stop();
      else requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  #showState(): void {
    setText(this.#button, this.#playing ? '❚❚' : '▶');
    this.#button.setAttribute('aria-label', this.#playing ? 'Pause' : 'Play');
  }
}
