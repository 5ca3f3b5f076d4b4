import { testPlans, constantCostPlans } from './small-runs.ts';

testPlans(constantCostPlans);
