/**
 * All collectors. Their names, units and attributes follow the semantic conventions of OpenTelemetry where a convention
 * exists.
 */
export { capacity } from './capacity.ts';
export { container } from './container.ts';
export { cpu } from './cpu.ts';
export { disk } from './disk.ts';
export { diskErrors } from './disk-errors.ts';
export { filesystem } from './filesystem.ts';
export { hardware } from './hardware.ts';
export { kernelLimits } from './kernel-limits.ts';
export { load } from './load.ts';
export { memory } from './memory.ts';
export { network } from './network.ts';
export { paging } from './paging.ts';
export { pressure } from './pressure.ts';
export { ownProcess } from './process.ts';
export { swap } from './swap.ts';
export { system } from './system.ts';
export { tcp } from './tcp.ts';
export { temperature } from './temperature.ts';
