/**
 * Hides and shows a tab that listens for it. The seed chooses the periods, all in the first half of the scenario's duration,
 * so that a page which rests while it is hidden has time to catch up.
 */
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { instantText, ms, type Micros } from '../base/time.ts';
import { logUniform } from '../faults/nemesis/targeted-arena.ts';
import { fire } from './socket.ts';

const EVENTS = ['visibilitychange', 'blur', 'focus'];
/** A period lasts at least this share of the time in which the tab can be hidden. */
const SHORTEST_SHARE = 0.01;

/** Gives the document its fields for visibility. `events` has the window's listeners. */
export function followVisibility(loop: NodeLoop, document: EventTarget, events: EventTarget): void {
  const { node } = loop;
  const { world } = node;
  const { freedoms } = world;
  const latest = Math.floor(freedoms.duration / 2);
  let isListening = false;
  const setFields = (hidden: boolean): object =>
    Object.assign(document, { hidden, visibilityState: hidden ? 'hidden' : 'visible', hasFocus: () => !hidden });
  const change = (isHidden: boolean): void => {
    setFields(isHidden);
    if (isHidden) fire(events, 'blur');
    for (const target of [document, events]) fire(target, 'visibilitychange');
    if (!isHidden) fire(events, 'focus');
  };
  const samplePeriod = (): Micros =>
    logUniform(freedoms.random(node, 'visibility'), Math.max(ms(1), Math.ceil(latest * SHORTEST_SHARE)), latest);
  const hide = (): void => {
    const until = Math.min(latest, world.now + samplePeriod());
    if (until <= world.now || !freedoms.take(node, `is hidden until ${instantText(until)}`)) return;
    freedoms.hiddenUntil = Math.max(freedoms.hiddenUntil, until);
    loop.begin(new Delay(until - world.now), () => {
      change(false);
      hideLater();
    });
    change(true);
  };
  const hideLater = (): void => {
    if (world.now + ms(1) < latest) loop.begin(new Delay(samplePeriod()), hide);
  };
  setFields(false);
  for (const target of [document, events])
    target.addEventListener = (type, ...rest): void => {
      EventTarget.prototype.addEventListener.call(target, type, ...rest);
      if (isListening || !EVENTS.includes(type)) return;
      isListening = true;
      hideLater();
    };
}
