/**
 * All collectors. Their names, units and attributes follow the semantic conventions of OpenTelemetry where a convention
 * exists.
 */
export { capacity } from './capacity.js';
export { container } from './container.js';
export { cpu } from './cpu.js';
export { disk } from './disk.js';
export { diskErrors } from './disk-errors.js';
export { filesystem } from './filesystem.js';
export { hardware } from './hardware.js';
export { kernelLimits } from './kernel-limits.js';
export { load } from './load.js';
export { memory } from './memory.js';
export { network } from './network.js';
export { paging } from './paging.js';
export { pressure } from './pressure.js';
export { ownProcess } from './process.js';
export { swap } from './swap.js';
export { system } from './system.js';
export { tcp } from './tcp.js';
export { temperature } from './temperature.js';
