/** Lists the features of a thread. They are installed in this order. */
import { assertionsFeature } from './assertions.ts';
import { cryptoFeature } from './crypto/feature.ts';
import { filesFeature } from './files/feature.ts';
import { http2Feature } from './http2/feature.ts';
import { isolationFeatures } from './isolation/feature.ts';
import { modulesFeature } from './modules/feature.ts';
import { networkFeature } from './network/feature.ts';
import { processFeatures } from './process/feature.ts';
import { addedFeatures } from './runtime/added-features.ts';
import type { Feature, Thread } from './runtime/thread.ts';
import { sqliteFeature } from './sqlite/feature.ts';
import { threadsFeature } from './threads/feature.ts';
import { withTls } from './tls/feature.ts';
import { recordingFeature } from './recording.ts';
import { responsesFeature } from './responses.ts';
import type { Kernel } from '../os/machine/host.ts';

const partsOf = (thread: Thread, { network, files }: Kernel): readonly Feature[] => [
  ...processFeatures(thread),
  filesFeature(thread, files),
  networkFeature(thread, network),
  ...withTls(thread, cryptoFeature(thread)),
  sqliteFeature(thread),
  http2Feature(thread),
  threadsFeature(thread),
  assertionsFeature(thread),
  recordingFeature(thread),
  responsesFeature(thread),
  ...isolationFeatures(thread),
];

export function featuresOf(thread: Thread, kernel: Kernel): readonly Feature[] {
  const parts = partsOf(thread, kernel);
  const { builtIn } = thread.program;
  if (builtIn !== undefined) return [...parts, { install: () => builtIn(thread) }];
  const added = addedFeatures.get(thread.machine.run);
  const all = added === undefined ? parts : [...parts, added(thread)];
  return [...all, modulesFeature(thread, all, (path) => kernel.files.isOwn(path))];
}
