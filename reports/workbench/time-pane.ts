/** The timeline pane: the chart, the time cursor and the playback controls. */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { setHtml, setText, byId } from './elements.ts';
import type { Outcome } from './messages.ts';
import { HEIGHT, instantAt, LEFT, RIGHT, timelineOf, valuesAt } from './timeline.ts';
import { clock } from './format.ts';

/** The playback duration of the whole run, in milliseconds. */
const PLAYED_IN = 25_000;

export class TimePane {
  readonly #chart = byId('chart');
  readonly #slider = byId<HTMLInputElement>('at');
  readonly #button = byId('play');
  readonly #hand = document.createElement('div');
  readonly #values = [document.createElement('span'), document.createElement('span')] as const;
  readonly #plot = document.createElement('div');
  readonly #moveTo: (at: Micros) => void;
  #drawn: { readonly outcome: Outcome; readonly width: number } | undefined;
  #end: Micros = 1;
  #at: Micros = 0;
  #playing = false;

  constructor(moveTo: (at: Micros) => void) {
    this.#moveTo = moveTo;
    this.#hand.className = 'hand';
    this.#hand.append(...this.#values);
    this.#chart.append(this.#plot, this.#hand);
    this.#slider.addEventListener('input', () => this.#scrubTo(Number(this.#slider.value)));
    this.#button.addEventListener('click', () => (this.#playing ? this.stop() : this.#play()));
    const drag = (event: PointerEvent): void => {
      const { left, width } = this.#chart.getBoundingClientRect();
      this.#scrubTo(instantAt(event.clientX - left, width, this.#end));
    };
    this.#chart.addEventListener('pointerdown', (event) => {
      this.#chart.setPointerCapture(event.pointerId);
      drag(event);
    });
    this.#chart.addEventListener('pointermove', (event) => {
      if ((event.buttons & 1) === 1) drag(event);
    });
  }

  /** `spoken` describes the current state for screen readers. */
  draw(outcome: Outcome, design: Design, { at, spoken }: { readonly at: Micros; readonly spoken: string }): void {
    const width = this.#chart.clientWidth;
    const { end } = outcome.map;
    if (this.#drawn?.outcome !== outcome || this.#drawn.width !== width) {
      this.#drawn = { outcome, width };
      setHtml(this.#plot, timelineOf(outcome, design, width).text);
    }
    this.#end = end;
    this.#at = at;
    const x = LEFT + ((width - LEFT - RIGHT) * at) / end;
    this.#hand.style.transform = `translateX(${x.toFixed(1)}px)`;
    this.#hand.style.height = `${HEIGHT - 26}px`;
    // Show the values on the side of the cursor that has space.
    this.#hand.classList.toggle('flipped', x > width - 150);
    for (const [i, value] of valuesAt(outcome, at).entries()) setText(this.#values[i] as HTMLElement, value);
    this.#slider.max = String(end);
    this.#slider.step = String(Math.max(1, Math.round(end / 400)));
    this.#slider.value = String(at);
    this.#slider.setAttribute('aria-valuetext', `${clock(at, end)}: ${spoken}`);
  }

  stop(): void {
    this.#playing = false;
    this.#sayState();
  }

  #scrubTo(at: Micros): void {
    this.stop();
    this.#moveTo(at);
  }

  #play(): void {
    this.#playing = true;
    this.#sayState();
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

  #sayState(): void {
    setText(this.#button, this.#playing ? '❚❚' : '▶');
    this.#button.setAttribute('aria-label', this.#playing ? 'Pause' : 'Play');
  }
}
