/** Checks that the warehouse's items are conserved: none vanishes and none appears. */
import { always, type Check, type NodeRef } from '../../sim/index.ts';
import type { WarehouseState } from '../../models/index.ts';

export const stockIsConserved = (
  stock: NodeRef,
  pieces: number,
  name = 'free, reserved and sold items add up to the initial stock',
): Check =>
  always(
    name,
    (view) => {
      const state = view.state<WarehouseState>(stock);
      if (state === undefined || state.free + state.reserved.size + state.sold.size === pieces) return true;
      return `${state.free} items are free, ${state.reserved.size} reserved and ${state.sold.size} sold, of ${pieces}`;
    },
    { roles: ['warehouse'] },
  );

/** Checks that a warehouse sells no more items than it had. */
export const neverOversold = (stock: NodeRef, pieces: number, name: string): Check =>
  always(
    name,
    (view) => {
      const sold = view.state<WarehouseState>(stock)?.sold;
      if (sold === undefined || sold.size <= pieces) return true;
      return `${[...sold].at(-1)} was sold item ${sold.size} of ${pieces}`;
    },
    { roles: ['warehouse'] },
  );
