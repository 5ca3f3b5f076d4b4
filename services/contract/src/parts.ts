/** The parts from which a plug-in makes its schemas and its printed commands. */
export {
  inDemo,
  inPod,
  inviteOf,
  step,
  type Steps,
  stepsOfTask,
  type TaskSteps,
  withOperatorKey,
} from './command-steps.ts';
export { object } from './object-schema.ts';
export { asOf } from './schemas/network.ts';
export { nodeId } from './schemas/node.ts';
