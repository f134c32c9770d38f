/** The entry point of the bundle that the code imports as `#d3-node`. */
export { D3Node } from 'd3-node';
