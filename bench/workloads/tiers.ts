/**
 * Measures `orrery run` on a three-tier YAML design as a whole process, including start-up and the summary: its speed
 * against the same system in SimPy, and its peak memory at two lengths. It also measures an ordinary design.
 */
import { execFileSync } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';
import { usageOf, type Usage } from '../base/command-usage.ts';
import { findSimPy } from '../base/peers.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';

/** The design's requests per second, and the seconds for which they arrive in a full run. */
const RATE = 2_000;
const SECONDS = 60;
/** The clients start a second late and stop a second early. */
const IDLE_SECONDS = 2;
/** A round takes as long as SimPy does, so there are fewer than in other rows. */
const MAX_ROUNDS = 5;

type Times = Pick<Usage, 'wall' | 'cpu'>;

/** Runs a process that reports its own CPU time as JSON, and adds the elapsed time. */
function timed(run: () => string): Times {
  const began = performance.now();
  const report = run();
  return { ...(JSON.parse(report) as Times), wall: (performance.now() - began) / 1_000 };
}

const runOrrery = (seconds: number, design = 'tiers'): Usage =>
  usageOf(['run', inPackage(`bench/peers/${design}.yaml`), '-p', `duration=${seconds + IDLE_SECONDS}s`]);

const versusSimPy: Row = {
  name: 'simpy-tiers',
  measure({ rounds, size }): readonly Line[] {
    const work = 'three tiers from YAML, whole processes, against SimPy';
    const peer = findSimPy('bench/peers/simpy_tiers.py');
    if ('missing' in peer) return [{ work, unit: '×', skipped: peer.missing }];
    const [program, ...args] = peer.command;
    const seconds = Math.round(SECONDS * size);
    const pairs = Array.from({ length: Math.min(rounds, MAX_ROUNDS) }, () => ({
      ours: runOrrery(seconds),
      theirs: timed(() => execFileSync(program, [...args, String(seconds)], { encoding: 'utf8' })),
    }));
    const line = (time: keyof Times, label: string): Line => {
      const perRequest = (usage: Times): number => (usage[time] * 1e9) / (seconds * RATE);
      const ours = pairs.map((pair) => perRequest(pair.ours));
      const theirs = pairs.map((pair) => perRequest(pair.theirs));
      return {
        work: `${work}, ${label} per request (${peer.version})`,
        cost: spreadOf(ours),
        reference: spreadOf(theirs),
        figure: spreadOf(perRound(ours, theirs, (x, y) => y / x)),
        unit: '×',
      };
    };
    return [{ ...line('wall', 'elapsed time'), budget: { sense: 'at least', limit: 5 } }, line('cpu', 'CPU time')];
  },
};

const memory: Row = {
  name: 'tiers-memory',
  measure({ size }): readonly Line[] {
    const seconds = Math.round(SECONDS * size);
    const short = runOrrery(seconds).peak;
    const long = runOrrery(10 * seconds).peak;
    const line = (length: number, peak: number): Line => ({
      work: `three tiers from YAML, ${(length * RATE).toLocaleString('en-US')} requests, peak memory of orrery run`,
      figure: spreadOf([peak]),
      unit: 'MiB',
    });
    return [
      line(seconds, short),
      line(10 * seconds, long),
      {
        work: 'three tiers from YAML, growth of peak memory at 10 times the length',
        figure: spreadOf([long / short]),
        unit: '×',
        budget: { sense: 'at most', limit: 1.3 },
      },
    ];
  },
};

/** The requests per second of `shop.yaml`. */
const SHOP_RATE = 500;

const ordinary: Row = {
  name: 'ordinary-design',
  measure({ rounds, size }): readonly Line[] {
    const seconds = Math.round(SECONDS * size);
    const costOf = (design: string, rate: number): number => (runOrrery(seconds, design).cpu * 1e9) / (seconds * rate);
    const pairs = Array.from({ length: Math.min(rounds, MAX_ROUNDS) }, () => ({
      shop: costOf('shop', SHOP_RATE),
      plain: costOf('tiers', RATE),
    }));
    return [
      {
        work: 'a design with a cache, a store, a queue and writes, CPU time per request against three plain tiers',
        cost: spreadOf(pairs.map(({ shop }) => shop)),
        reference: spreadOf(pairs.map(({ plain }) => plain)),
        figure: spreadOf(pairs.map(({ shop, plain }) => shop / plain)),
        unit: '×',
      },
    ];
  },
};

export const tiers: readonly Row[] = [memory, ordinary, versusSimPy];
