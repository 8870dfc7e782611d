import { asyncNodes } from '../../sim/index.ts';
import { election, IDS } from './checks.ts';

export default election('file', (world) => asyncNodes(world, 'peer', IDS, { main: './peer.ts' }));
