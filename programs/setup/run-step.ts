/** Runs one set-up step in a simulation of its own, with a fixed seed and without faults. */
import { serialize } from 'node:v8';
import {
  ConfigError,
  defineScenario,
  durationText,
  holds,
  ms,
  run,
  s,
  type Micros,
  type World,
} from '../../sim/internal.ts';
import type { Placement } from '../clients/load/placement.ts';
import type { ProgramState } from '../os/machine/state.ts';
import { dataDigests, InputLog, type Input } from './inputs.ts';
import type { SetupStep } from './options.ts';

export interface StepResult {
  /** The serialised state of each service, by name. */
  readonly state: Uint8Array;
  /** The virtual time that the step took, rounded up to seconds. */
  readonly duration: Micros;
  /** The files and versions for repros and for the code digest. */
  readonly uses: Readonly<Record<string, string>>;
  readonly inputs: readonly Input[];
}

/** Adds the services and the step's machine to a world. Returns a function that saves the services' state. */
export type PlaceStep = (world: World, step: Placement) => () => ReadonlyMap<string, unknown>;

const TIMER = 'set-up';
const POLL = ms(10);
/** The default of `docker stop`. */
const GRACE = s(10);
/** The time that the services get to handle the last requests and to replicate them. */
const SETTLE = s(1);
const SHOWN_LINES = { last: 30, earlier: 5 };

class StepRun {
  /** The latest state of the step's machine. */
  state: ProgramState | undefined;
  private readonly step: SetupStep;
  private listenedAt: Micros | undefined;

  constructor(step: SetupStep) {
    this.step = step;
  }

  /** Stops a server once it listens. */
  adapterIn(world: World): Placement['adapt'] {
    if (this.step.until === 'exit') return (actor) => actor;
    return (actor) => ({
      ...actor,
      start(state, ctx) {
        ctx.setTimer(TIMER, POLL);
        actor.start?.(state, ctx);
      },
      timers: {
        ...actor.timers,
        [TIMER]: (state, ctx) => {
          if (hasEnded(state)) return;
          if (this.listenedAt !== undefined) return actor.process?.signal(state, 'SIGKILL', ctx);
          if (state.ports.length === 0) return ctx.setTimer(TIMER, POLL);
          this.listenedAt = world.now;
          ctx.setTimer(TIMER, GRACE);
          actor.process?.signal(state, 'SIGTERM', ctx);
        },
      },
    });
  }

  /** Ends the simulation after the program has ended or timed out. */
  watch(world: World, machine: string, onProgress: () => void): void {
    const close = (): void => void (world.queue.isClosed = true);
    const fire = (): void => {
      onProgress();
      this.state = world.named(machine).state as ProgramState;
      if (hasEnded(this.state)) world.after(SETTLE, { fire: close });
      else if (this.listenedAt === undefined && world.now >= this.step.timeout) close();
      else world.after(POLL, { fire });
    };
    world.after(POLL, { fire });
  }

  get failure(): string | undefined {
    const { until, timeout } = this.step;
    const { exitCode, ports } = this.state as ProgramState;
    if (until === 'exit' ? exitCode === 0 : this.listenedAt !== undefined) return undefined;
    if (exitCode !== null) return `it exited with code ${exitCode}`;
    const other = ports.length > 0 ? "Set until: 'listening' for a server" : 'Close its connections when it is done';
    const advice = until === 'exit' ? `${other}, or raise timeout` : 'Raise timeout if it needs longer';
    return `it had not done so after ${durationText(timeout)}. ${advice}`;
  }
}

const hasEnded = ({ exitCode, signal }: ProgramState): boolean => exitCode !== null || signal !== undefined;

/** @throws ConfigError if the step fails. */
export function runStep(step: SetupStep, machine: string, place: PlaceStep, onProgress: () => void): StepResult {
  const own = new StepRun(step);
  const log = new InputLog();
  const program = { ...step.start, records: [], onHostRead: log.add.bind(log) };
  let save!: ReturnType<PlaceStep>;
  let mask: World['mask'];
  const scenario = defineScenario({
    name: 'set-up',
    question: 'Does the set-up step complete?',
    duration: step.timeout + GRACE + 2 * SETTLE,
    recovery: false,
    build({ world }) {
      save = place(world as World, { program, adapt: own.adapterIn(world as World) });
      ({ mask } = world as World);
      own.watch(world as World, machine, onProgress);
      return {};
    },
    checks: () => [],
    expect: holds(),
  });
  const { verdicts, engine, uses, output } = run(scenario, { seed: machine });
  const gap = verdicts.find((verdict) => verdict.gap !== undefined);
  const failure = gap === undefined ? own.failure : `it met ${gap.message}`;
  if (failure !== undefined) {
    const lines = (output?.lines ?? []).filter(({ node }) => node === machine).map(({ text }) => text);
    throw errorOf(step, failure, lastLines(mask?.(lines) ?? lines));
  }
  const inputs = log.all();
  return {
    state: serialize(save()),
    duration: s(Math.ceil(engine.reached / s(1))),
    uses: { ...dataDigests(inputs, step.start.seenFrom), ...uses },
    inputs,
  };
}

/** The stack and the fields of an error can fill the last lines, so the messages just before them are kept too. */
function lastLines(lines: readonly string[]): readonly string[] {
  const telling = lines.filter((line) => !/^\s+\w+: undefined,?$/.test(line));
  const messages = telling.slice(0, -SHOWN_LINES.last).filter((line) => /^(?!\s).*\p{L}/u.test(line));
  const earlier = messages.length === 0 ? [] : [...messages.slice(-SHOWN_LINES.earlier), '…'];
  return [...earlier, ...telling.slice(-SHOWN_LINES.last)];
}

function errorOf({ where, title, until }: SetupStep, failure: string, output: readonly string[]): ConfigError {
  const goal = until === 'exit' ? 'exits with code 0' : 'listens on a port';
  const hint = output.some((line) => line.includes('ECONNREFUSED')) ? ' Only the services run during set-up.' : '';
  const printed = output.length === 0 ? 'It printed nothing.' : ['Its last output:', ...output].join('\n  ');
  return new ConfigError(where, title, `a program that ${goal}, but ${failure}.${hint} ${printed}`);
}
