/** Arranges a small map for an area of the screen, by trying every limit on its rows and columns. */
import { type Frame, frameOf } from './frame.ts';
import type { MapData } from './map-data.ts';

export interface Area {
  readonly width: number;
  readonly height: number;
}

/** A rearranged map is harder to follow, so it must be this much larger than a plainer one. */
const GAIN = 1.08;
/** From this scale, the text is easy to read. */
export const COMFORTABLE = 0.85;

export const scaleIn = (area: Area, { width, height }: Frame): number =>
  Math.min(1, area.width / width, area.height / height);

/** Returns the plainest arrangement that is easy to read in the area, or else about the largest. */
export function fittedFrame(map: MapData, area: Area, compact: boolean): Frame {
  let best = frameOf(map, area.width, compact);
  for (let columns = map.parts.length; columns >= 3 && scaleIn(area, best) < COMFORTABLE; columns--) {
    for (let perLayer = map.parts.length; perLayer >= 2; perLayer--) {
      const frame = frameOf(map, area.width, compact, { columns, perLayer });
      if (scaleIn(area, frame) > GAIN * scaleIn(area, best)) best = frame;
    }
  }
  return best;
}
