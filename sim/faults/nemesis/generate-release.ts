/**
 * Generates a bad version: either one that is deployed to some nodes and rolled back, or one that the scenario's own
 * release is about to deploy.
 */
import { ms } from '../../base/time.ts';
import { badVersion } from '../constructors/index.ts';
import { idsOf, randomSubset, pickBySeverity, type GeneratorContext, type FaultGenerator } from './generator.ts';

export const generateRelease: FaultGenerator = (draw) => {
  const { arena, random, severity } = draw;
  const servers = arena.targets('release').filter(({ role }) => role !== 'client');
  if (servers.length === 0) return [];
  const { role, versions = [] } = random.pick(servers);
  const peers = servers.filter((node) => node.role === role);
  const later = versions.slice(1);
  const window = arena.window(random, later.length > 0 ? 1 : severity, ms(20));
  if (window === undefined) return [];
  const impact = generateEffect(draw, window.for);
  if (later.length > 0) return [badVersion({ ...window, nodes: '*', version: random.pick(later), ...impact })];
  const hit = randomSubset(random, peers, Math.max(1, Math.min(peers.length, arena.mayBeDown(role))));
  return arena.claim(hit, window) ? [badVersion({ ...window, nodes: idsOf(hit), ...impact })] : [];
};

function generateEffect({ arena, random, severity }: GeneratorContext, length: number) {
  const mode = random.pick(arena.releaseEffects);
  if (mode === 'errors') return { errors: pickBySeverity(random, severity, [0.02, 0.1, 0.5, 1]) };
  if (mode === 'slow') return { factor: pickBySeverity(random, severity, [3, 10, 50]) };
  const diesAfter = arena.whole(Math.floor(length / random.between(2, 6)), ms(2));
  return { diesAfter, down: arena.whole(Math.floor(diesAfter / 2), ms(1)) };
}
