export { type Scheduler, type StartTimer, type Task, TaskGroup, TimerScheduler, withDeadline } from '@starling/runtime';
