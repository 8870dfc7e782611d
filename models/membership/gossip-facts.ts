/**
 * Application state that members gossip with their heartbeats, like Cassandra's application states. Some facts, such as
 * load, are per member. Others, such as the schema version, are cluster-wide: a member that sees a higher value adopts
 * it and gossips it.
 */
import { ConfigError, byName } from '../../sim/index.ts';

/**
 * With `own`, each member reports its own value. With `highest`, all members adopt the highest value that any of them
 * reports.
 */
export type FactKind = 'own' | 'highest';

export type Facts = Readonly<Record<string, number>>;

/**
 * Validates the kinds of facts.
 * @throws ConfigError if a kind is unknown.
 */
export function checkFacts(kinds: Readonly<Record<string, FactKind>>): void {
  for (const [name, kind] of Object.entries(kinds))
    if (kind !== 'own' && kind !== 'highest')
      throw new ConfigError(`gossipMembership.facts.${name}`, kind, "'own' or 'highest'");
}

/** Returns a member's facts after it has adopted any higher cluster-wide values from `heard`. */
export function adoptFacts(own: Facts, heard: Facts | undefined, kinds: Readonly<Record<string, FactKind>>): Facts {
  const higher = Object.entries(heard ?? {}).filter(
    ([name, value]) => kinds[name] === 'highest' && value > (own[name] ?? -Infinity),
  );
  return higher.length === 0 ? own : byName({ ...own, ...Object.fromEntries(higher) });
}
