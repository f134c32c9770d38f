/** `#d3-node` */
export { D3Node } from 'd3-node';
