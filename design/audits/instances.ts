/** Finds instances that the platform has killed, or has never made ready. */
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { sum } from '../../sim/base/collections.ts';
import type { RunView } from '../../sim/index.ts';
import { RELEASE, releaseStartupTime } from '../components/release.ts';
import { FOREVER } from '../core/special-values.ts';
import { refOf, refsOf, type Topology } from '../framework/site.ts';
import { timesText, type Finder } from './finder.ts';

export const killedInstances =
  (topology: Topology, view: RunView): Finder =>
  () =>
    [...topology.components.keys()].flatMap((name): Warning | [] => {
      const nodes = refsOf(topology, name);
      const outOfMemory = sum(nodes.map(({ id }) => view.metrics.total(id, 'out-of-memory')));
      const kills = view.metrics.total(`${name}.controller`, 'killed');
      const warn = (cause: string): Warning => warning('killed-instance', name, `an instance of ${name} ${cause}`);
      if (outOfMemory > 0)
        return warn(`ran out of memory ${timesText(outOfMemory)}; set \`max concurrency\`, or raise \`memory\``);
      // A probe is meant to restart each instance that a fault has hung.
      return kills > view.faults.length * nodes.length
        ? warn(
            `was killed by its liveness probe ${timesText(kills)}, which the faults do not explain; raise its \`failure threshold\``,
          )
        : [];
    });

const UNDER_WAY: readonly unknown[] = ['canary', 'rolling'];

/** The old instances keep serving, so no request shows it. */
export const stuckReleases =
  (topology: Topology, view: RunView): Finder =>
  () =>
    [...topology.components.values()].flatMap((release) => {
      if (release.type !== RELEASE) return [];
      const { phase } = view.node(refOf(topology, release.name));
      const neverStarts = (releaseStartupTime(release) ?? 0) >= FOREVER;
      const message = `the release ${release.name} is stuck: its new instances have not become ready, and nothing has rolled it back`;
      return phase === 'stuck' || (neverStarts && UNDER_WAY.includes(phase))
        ? diagnostic('stuck-work', release.name, message, { cause: 'not-ready' })
        : [];
    });
