/** The generator for each fault family. */
import { generateClock } from './generate-clock.ts';
import {
  generateAnyBandwidth,
  generateBandwidth,
  generateClog,
  generateDelay,
  generateDuplicate,
  generateLoss,
  generateLossOrReset,
  generateReorder,
} from './generate-links.ts';
import { generateLoad } from './generate-load.ts';
import {
  generateAmnesia,
  generateCorruption,
  generateCrash,
  generateDisk,
  generatePause,
  generatePermanent,
  generateShutdown,
  generateSlow,
  generateSlowHost,
  generatePauseOrStall,
} from './generate-nodes.ts';
import { generatePartition } from './generate-partition.ts';
import { generateRelease } from './generate-release.ts';
import { generateZone } from './generate-zone.ts';
import type { FaultGenerator } from './generator.ts';
import type { FaultFamily } from '../core/family.ts';
import type { NemesisProfile } from './profile.ts';

export const GENERATORS: Readonly<Record<FaultFamily, FaultGenerator>> = {
  crash: generateCrash,
  pause: generatePause,
  slow: generateSlow,
  partition: generatePartition,
  clog: generateClog,
  delay: generateDelay,
  loss: generateLoss,
  duplicate: generateDuplicate,
  reorder: generateReorder,
  bandwidth: generateBandwidth,
  clock: generateClock,
  disk: generateDisk,
  zone: generateZone,
  load: generateLoad,
  release: generateRelease,
  corruption: generateCorruption,
  permanent: generatePermanent,
  shutdown: generateShutdown,
};

/** The generators that cover more kinds of fault, for profiles with `allKinds`. */
const WIDER: Readonly<Partial<Record<FaultFamily, FaultGenerator>>> = {
  pause: generatePauseOrStall,
  slow: generateSlowHost,
  loss: generateLossOrReset,
  bandwidth: generateAnyBandwidth,
  corruption: generateAmnesia,
};

export const generatorFor = (family: FaultFamily, { allKinds = false }: NemesisProfile): FaultGenerator =>
  (allKinds ? WIDER[family] : undefined) ?? GENERATORS[family];
