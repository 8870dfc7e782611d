/** The names of the topologies. The command line lists them without loading the simulator. */
export const TOPOLOGIES = ['grid', 'line', 'total', 'tree', 'tree2', 'tree3', 'tree4'] as const;
