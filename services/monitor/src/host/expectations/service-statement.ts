/** Words a finding about a port or a unit by what is known of its service: `redis on db-1 was killed (signal 9)`. */
import {
  factsOf,
  type Finding,
  happened,
  inState,
  isServiceName,
  type Statement,
  withRemark,
} from '@starling/monitor/api';

const killed = happened('was killed (signal 9)');

/** @param port the name of the finding's subject in the graph, such as `53/udp` */
export function statementOfService(finding: Finding, port: string): Statement | undefined {
  const { cause, name, title, statement } = finding;
  if (statement === undefined) return undefined;
  const { service = '', signal } = factsOf(finding);
  if (cause === 'port-closed' || cause === 'port-gone') return statementOfClosedPort(finding, statement, port);
  if (cause === 'port-stalled' && isServiceName(service)) return { ...statement, subject: `${service} on ${name}` };
  // Only a server has a title. Any other unit may be a job, which is never down and need not run again.
  if (cause !== 'unit-failed' || title === undefined) return statement;
  const hasResult = statement.timing === 'moment';
  return { ...statement, ...(!hasResult && (signal === 'SIGKILL' ? killed : inState('down'))), end: 'runs again' };
}

function statementOfClosedPort(finding: Finding, ofPort: Statement, port: string): Statement {
  const { service = '', ended, ending, signal } = factsOf(finding);
  const doubt = ending === 'unknown' ? 'systemd cannot be asked whether it was stopped' : '';
  const isStop = ended === 'on-request';
  if (!isServiceName(service))
    return withRemark({ ...ofPort, figures: service, ...(isStop && { qualifier: 'after a requested stop' }) }, doubt);
  // Only the port was seen to return, and a service that runs may still answer with errors.
  const common = { subject: `${service} on ${finding.name}`, end: 'runs again' };
  if (isStop) return { ...common, ...happened('was stopped') };
  if (signal === 'SIGKILL') return { ...common, ...killed };
  const details = { detail: `port ${port} has stopped listening`, pastDetail: `port ${port} was closed` };
  // The end leaves out a remark such as "perhaps on purpose".
  const remark = ofPort.qualifier ?? '';
  return withRemark({ ...common, ...inState('down'), ...details, remark }, doubt);
}
