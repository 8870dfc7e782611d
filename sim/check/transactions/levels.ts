/**
 * Isolation levels and their hierarchy.
 *
 * PL-1, PL-2, PL-2.99, PL-SI and PL-3 are from Adya, "Weak consistency: a generalized theory and optimistic
 * implementations for distributed transactions", PhD thesis, MIT 1999. Read atomic is from Cerone, Bernardi and
 * Gotsman, CONCUR 2015. The strong-session and real-time variants follow Kingsbury and Alvaro, "Elle", VLDB 2020.
 */
export const LEVELS = [
  'read uncommitted',
  'read committed',
  'read atomic',
  'repeatable read',
  'snapshot isolation',
  'serializable',
  'strong session snapshot isolation',
  'strong session serializable',
  'strong snapshot isolation',
  'strict serializable',
] as const;

/** The name of an isolation level. */
export type Level = (typeof LEVELS)[number];

/** The levels that each level directly implies. */
const WEAKER: Readonly<Record<Level, readonly Level[]>> = {
  'read uncommitted': [],
  'read committed': ['read uncommitted'],
  'read atomic': ['read committed'],
  'repeatable read': ['read atomic'],
  'snapshot isolation': ['read atomic'],
  serializable: ['repeatable read', 'snapshot isolation'],
  'strong session snapshot isolation': ['snapshot isolation'],
  'strong session serializable': ['serializable', 'strong session snapshot isolation'],
  'strong snapshot isolation': ['strong session snapshot isolation'],
  'strict serializable': ['strong session serializable', 'strong snapshot isolation'],
};

/** Returns whether every history that satisfies the isolation level `level` also satisfies `other`. */
export const implies = (level: Level, other: Level): boolean =>
  level === other || WEAKER[level].some((weaker) => implies(weaker, other));

/** Returns the given levels and all stronger ones, weakest first. */
export const refutedBy = (refuted: readonly Level[]): Level[] =>
  LEVELS.filter((level) => refuted.some((weaker) => implies(level, weaker)));

/** Returns those of the given levels that do not imply another one of them. */
export const weakestOf = (refuted: readonly Level[]): Level[] =>
  LEVELS.filter(
    (level) => refuted.includes(level) && !refuted.some((other) => other !== level && implies(level, other)),
  );
