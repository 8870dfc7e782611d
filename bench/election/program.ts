import { machines, type ProgramState } from 'orrery/programs';
import { election, IDS } from './checks.ts';

export default election(
  'program',
  (world) => Object.values(machines(world, Object.fromEntries(IDS.map((id) => [id, { main: 'udp.js' }])))),
  (view, { id }) => view.state<ProgramState>(id)?.facts,
);
