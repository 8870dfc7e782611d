/** A run can behave as an earlier release did, so that the repros of that release keep their verdicts. */

/** The releases after which a behaviour has changed, in order. Old behaviour applies if `behaviour <= Behaviour.v0_3`. */
export const Behaviour = { v0_2: 2, v0_3: 3, v0_4: 4, v0_5: 5, v0_6: 6, v0_7: 7, current: 8 } as const;
export type Behaviour = (typeof Behaviour)[keyof typeof Behaviour];

/**
 * Whether `setTimeout` and its like run in actors, the host's monotonic clocks restart with their node, the low bits of
 * `Math.random` and `randomInt` are random, and the digest reads a library's object through its `toJSON`.
 */
export const hasFullHost = (behaviour: Behaviour): boolean => behaviour > Behaviour.v0_7;

/** The form of a behaviour in options, results and repros. Each flag implies the later ones. */
export type LegacyOptions = {
  /**
   * Runs Node programs as Orrery 0.2.0 documented, to repeat runs that it recorded: a program keeps running when its
   * event loop is empty, a crash can lose unsynced data of any age, and `connection-reset` does not affect its sockets.
   * @defaultValue `false`
   */
  legacyPrograms?: boolean | undefined;
  /**
   * Gives programs and services the timing and random choices of Orrery 0.3.0, to repeat runs that it recorded. For
   * example, TCP has no Nagle's algorithm or fast retransmit. `legacyPrograms` implies it.
   * @defaultValue `false`
   */
  legacyTiming?: boolean | undefined;
  /**
   * Whether retries behave as up to Orrery 0.4.0, for its repros: each samples its cache hits and shares again, and the
   * load balancer of a design retries the errors of writes. The services of programs also respond as they did then,
   * and their containers are plain machines. `legacyTiming` implies it.
   * @defaultValue `false`
   */
  legacyBehaviour?: boolean | undefined;
  /**
   * Whether loads take their routes and fields only from documents, as up to Orrery 0.5.0, for its repros. Sessions also
   * behave as they did then, and PostgreSQL declines TLS. `legacyBehaviour` implies it.
   * @defaultValue `false`
   */
  legacyRoutes?: boolean | undefined;
  /**
   * Whether YAML designs and library models behave as up to Orrery 0.6.0, for its repros. For example, `kafka` and
   * `cassandra` are then only other names for the neutral types. `legacyRoutes` implies it.
   * @defaultValue `false`
   */
  legacyDesigns?: boolean | undefined;
  /**
   * With `7`, the run behaves as in Orrery 0.7.0, for its repros. For example, the callback of `setTimeout` in an actor does
   * not run. Every `legacy` option implies it.
   * @defaultValue The behaviour of this release.
   */
  behaviour?: 7 | undefined;
};

export type LegacyFlags<Flag = true> = { [Name in Exclude<keyof LegacyOptions, 'behaviour'>]?: Flag } & {
  /** Set to `7` if the run behaves as in Orrery 0.7.0. */
  behaviour?: 7 | undefined;
};

const FLAGS = [
  ['legacyPrograms', Behaviour.v0_2],
  ['legacyTiming', Behaviour.v0_3],
  ['legacyBehaviour', Behaviour.v0_4],
  ['legacyRoutes', Behaviour.v0_5],
  ['legacyDesigns', Behaviour.v0_6],
] as const;

export const behaviourOf = (flags: LegacyOptions): Behaviour =>
  FLAGS.find(([name]) => flags[name] === true)?.[1] ?? flags.behaviour ?? Behaviour.current;

/** Returns only the options that are set. */
export const legacyFlagsOf = (flags: LegacyOptions): LegacyFlags => ({
  ...Object.fromEntries(FLAGS.flatMap(([name]) => (flags[name] === true ? [[name, true]] : []))),
  ...(flags.behaviour !== undefined && { behaviour: flags.behaviour }),
});
