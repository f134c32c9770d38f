/** The parts of d3 that reports/html/d3-node.d.ts declares. */
export * from 'd3-scale';
export * from 'd3-selection';
export * from 'd3-shape';
