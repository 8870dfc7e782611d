/** Finds out by a few runs on which nodes a wrong wall clock can matter, and how much, and whether the nodes use the web's APIs. */
import { s } from '../../base/time.ts';
import { clockOffset } from '../../faults/constructors/clock.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import { profileNamed } from '../../faults/nemesis/profiles.ts';
import type { ClockUse } from '../../faults/nemesis/targeted-arena.ts';
import { mix } from '../../random/mix.ts';
import { uncounted } from '../../run/counting-runs.ts';
import { pilotRun } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import type { Node } from '../../world/nodes/node.ts';

const SURVEYED_STEPS = 20_000;
/** Some code reads the clock only in a takeover or a recovery, so one schedule of each of these profiles follows a run without faults. */
const PROFILES = ['crashes', 'partitions'] as const;
const PROBING_OFFSET = s(3);

type Params = Readonly<Record<string, unknown>>;

export interface Survey extends ClockUse {
  readonly usesWeb: boolean;
}

interface Observed {
  readonly usesWeb: boolean;
  readonly readsStart: boolean;
  /** The roles of the nodes that have read their wall clock. */
  readonly roles: readonly string[];
  /** A hash of which node took a step when. */
  readonly course: number;
}

function observe(scenario: Scenario, params: Params, faults: FaultSchedule): Observed {
  let nodes: readonly Node[] = [];
  let steps = 0;
  let course = 0;
  pilotRun(
    uncounted(scenario),
    { seed: scenario.seed, params },
    {
      until: Infinity,
      get isDone(): boolean {
        return steps >= SURVEYED_STEPS;
      },
      begin(live, world) {
        ({ nodes } = world);
        for (const fault of faults) live.add(fault);
      },
      step({ at, node }) {
        steps++;
        course = mix(mix(course ^ at) ^ node.index);
      },
    },
  );
  const usesWeb = nodes[0]?.world.network.dead.usesWeb === true;
  const readsStart = nodes.some(({ clock }) => clock.wasStartRead);
  return { usesWeb, readsStart, roles: nodes.flatMap(({ clock, role }) => (clock.wasRead ? role : [])), course };
}

function survey(scenario: Scenario, params: Params, nemesis: NemesisOf): Survey {
  const plain = observe(scenario, params, []);
  const faulty = PROFILES.map((name) => observe(scenario, params, nemesis.draw(profileNamed(name), scenario.seed, 0)));
  const roles = [plain, ...faulty].flatMap((one) => one.roles);
  const readers = nemesis.topology.nodes.flatMap(({ id, role }) => (roles.includes(role) ? id : []));
  // Code that only measures durations does not notice an offset that never changes.
  const changesCourse = (sign: number): boolean => {
    const offsets = readers.map((node, i) =>
      clockOffset({ node, at: 0, by: (i % 2 === 0 ? sign : -sign) * PROBING_OFFSET }),
    );
    return observe(scenario, params, schedule(offsets)).course !== plain.course;
  };
  const usesWeb = [plain, ...faulty].some((one) => one.usesWeb);
  const readsStart = [plain, ...faulty].some((one) => one.readsStart);
  return {
    usesWeb,
    readers,
    readsStart,
    comparesClocks: readers.length > 1 && (changesCourse(1) || changesCourse(-1)),
  };
}

/** The profiles of a search have separate spaces, which share the result. */
const surveys = new WeakMap<Scenario, Map<string, Survey>>();

/** `screened` is the form of the scenario that is run. */
export const surveyOf = (scenario: Scenario, screened: Scenario, params: Params, nemesis: NemesisOf): Survey =>
  surveys
    .getOrInsertComputed(scenario, () => new Map())
    .getOrInsertComputed(JSON.stringify(params), () => survey(screened, params, nemesis));
