/** The generator for each fault family. */
import { drawClock } from './generate-clock.ts';
import {
  drawAnyBandwidth,
  drawBandwidth,
  drawClog,
  drawDelay,
  drawDuplicate,
  drawLoss,
  drawLossOrReset,
  drawReorder,
} from './generate-links.ts';
import { drawLoad } from './generate-load.ts';
import {
  drawAmnesia,
  drawCorruption,
  drawCrash,
  drawDisk,
  drawPause,
  drawPermanent,
  drawSlow,
  drawSlowHost,
  drawStop,
} from './generate-nodes.ts';
import { drawPartition } from './generate-partition.ts';
import { drawRelease } from './generate-release.ts';
import { drawZone } from './generate-zone.ts';
import type { Drawer } from './generator.ts';
import type { FaultFamily } from './family.ts';
import type { NemesisProfile } from './profile.ts';

export const DRAWERS: Readonly<Record<FaultFamily, Drawer>> = {
  crash: drawCrash,
  pause: drawPause,
  slow: drawSlow,
  partition: drawPartition,
  clog: drawClog,
  delay: drawDelay,
  loss: drawLoss,
  duplicate: drawDuplicate,
  reorder: drawReorder,
  bandwidth: drawBandwidth,
  clock: drawClock,
  disk: drawDisk,
  zone: drawZone,
  load: drawLoad,
  release: drawRelease,
  corruption: drawCorruption,
  permanent: drawPermanent,
};

/** The generators that cover more kinds of fault, for profiles with `allKinds`. */
const WIDER: Readonly<Partial<Record<FaultFamily, Drawer>>> = {
  pause: drawStop,
  slow: drawSlowHost,
  loss: drawLossOrReset,
  bandwidth: drawAnyBandwidth,
  corruption: drawAmnesia,
};

export const drawerOf = (family: FaultFamily, { allKinds = false }: NemesisProfile): Drawer =>
  (allKinds ? WIDER[family] : undefined) ?? DRAWERS[family];
