/** A run can behave as an earlier release did, so that the repros of that release keep their verdicts. */

/** The releases after which a behaviour has changed, in order. Old behaviour applies if `behaviour <= Behaviour.v0_3`. */
export const Behaviour = { v0_2: 2, v0_3: 3, v0_4: 4, v0_5: 5, v0_6: 6, current: 7 } as const;
export type Behaviour = (typeof Behaviour)[keyof typeof Behaviour];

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
};

export type LegacyFlags<Flag = true> = { [Name in keyof LegacyOptions]?: Flag };

const FLAGS = [
  ['legacyPrograms', Behaviour.v0_2],
  ['legacyTiming', Behaviour.v0_3],
  ['legacyBehaviour', Behaviour.v0_4],
  ['legacyRoutes', Behaviour.v0_5],
  ['legacyDesigns', Behaviour.v0_6],
] as const;

export const behaviourOf = (flags: LegacyOptions): Behaviour =>
  FLAGS.find(([name]) => flags[name] === true)?.[1] ?? Behaviour.current;

/** Returns only the flags that are set. */
export const legacyFlagsOf = (flags: LegacyOptions): LegacyFlags =>
  Object.fromEntries(FLAGS.flatMap(([name]) => (flags[name] === true ? [[name, true]] : [])));
