/**
 * The kinds of findings about monitoring itself: faulty rules, unreadable metric sources and an expiring node
 * certificate.
 */
import { inState, unableTo } from '@starling/monitor/api';
import type { FindingKinds } from '../findings/finding-kind.ts';

export const conditionKinds: FindingKinds = {
  'source-failed': {
    class: 'monitoring',
    isFaultMetric: true,
    phrases: ['cannot read a source of metrics', 'cannot read a source of metrics'],
    meaning: 'A node cannot read a source of metrics, so the rules about those metrics see nothing.',
    advice: 'The finding names the source and the reason. Repair the source, or remove it from the settings.',
    rule: {
      metric: 'starling.source.failed',
      except: { kind: ['mount'] },
      above: 0,
      text: 'Cannot read {kind} {source}: {reason}',
    },
    says: ({ machine, kind, source, reason = '' }) => ({
      subject: `Starling on ${machine}`,
      ...unableTo(`read ${kind} ${source}`),
      detail: reason,
    }),
  },
  'certificate-expiring': {
    class: 'monitoring',
    phrases: ['needs a new certificate', 'need new certificates'],
    meaning:
      'The certificate of a node, or an authority above it that nothing renews, expires soon. The other nodes will then reject the node. An authority is one finding for all its nodes.',
    advice:
      'Look for renewal errors in the log of the node. On a host, renew the certificate with a new invitation, or run `starling replace-root` if the finding names the root. After the renewal of an intermediate, a pod that requests its own certificate gets it within a day. To get it at once, delete the pod, or run `cmctl renew` for the Certificate of a shared Secret.',
    rule: {
      metric: 'starling.certificate.remaining_ratio',
      below: 0.25,
      critical: 0.1,
      text: 'The certificate expires soon: renew it, or check the log for renewal errors',
    },
    says: ({ machine }) => ({
      subject: `the certificate of Starling on ${machine}`,
      present: 'expires soon',
      past: 'was about to expire',
      end: 'has been renewed',
      timing: 'outlook',
    }),
  },
  'restart-blocked': {
    class: 'monitoring',
    isFaultMetric: true,
    phrases: ['would not return from a restart', 'would not return from a restart'],
    meaning:
      'A node runs, but could not start from its present identity and certificate files, or the other nodes would then reject it. Nodes with the same error are one finding.',
    advice:
      'Repair the file that the finding names, and do not restart the node before. It reads its files every 30 s.',
    rule: { metric: 'starling.restart.blocked', above: 0, text: 'The node would not return from a restart: {reason}' },
    says: ({ machine, reason = '', second = '', third = '' }) => ({
      subject: `Starling on ${machine}`,
      present: 'would not return from a restart',
      past: 'would not have returned from a restart',
      detail: `${reason}${second}${third}`.replace(/\.$/, ''),
      end: 'can be restarted again',
    }),
  },
  'gateway-certificate-expiring': {
    class: 'monitoring',
    phrases: ['needs a new certificate for its web UI', 'need new certificates for their web UIs'],
    meaning:
      'The certificate of the gateway on a host ends more than a day before the certificate of its node, and expires soon or has expired. Nodes then reject the gateway, and the web UI shows nothing.',
    advice: 'Invite the host again, with `--page`.',
    rule: {
      metric: 'starling.gateway.certificate.remaining_ratio',
      below: 0.25,
      text: 'The certificate of the web UI must be renewed: invite this host again, with --page',
    },
    says: ({ machine }) => ({
      subject: `the certificate of the web UI on ${machine}`,
      present: 'must be renewed',
      past: 'had to be renewed',
      remark: 'invite the host again, with --page',
      end: 'has been renewed',
      timing: 'outlook',
    }),
  },
  'no-data': {
    class: 'monitoring',
    phrases: ['lacks values for a rule', 'lack values for a rule'],
    meaning: 'A series that a rule expects has no value, so the rule cannot be evaluated.',
    advice:
      'Check the job or exporter that writes the series. If the series is gone for good, add it to `except` of the rule.',
    says: ({ machine, rule, value }) => ({
      subject: `the rule ${rule} on ${machine}`,
      present: 'no longer gets a value',
      past: 'got no value',
      detail: `nothing is measured for ${value}`,
      remark: 'if that is intended, give the rule "optional" or "except"',
      end: 'no longer lacks a value',
    }),
  },
  'rule-doubtful': {
    class: 'monitoring',
    phrases: ['has a doubtful rule', 'have doubtful rules'],
    meaning:
      'A rule is valid, but probably not what you meant, such as a threshold that is never crossed. A default threshold stays in force in place of a threshold that is never crossed.',
    advice: 'The finding says what is doubtful. Correct the rules file.',
    says: ({ machine, rule, value }) => ({
      subject: `the rule ${rule} on ${machine}`,
      ...inState('doubtful'),
      detail: value,
      end: 'is no longer doubtful',
    }),
  },
  'rules-invalid': {
    class: 'monitoring',
    phrases: ['has an invalid rules file', 'have invalid rules files'],
    meaning: 'The rules file has changed and is invalid. The previous rules stay in force.',
    advice: 'Correct the line that the finding names. The node will not start again with an invalid file.',
    says: ({ machine, value }) => ({
      subject: `the rules file on ${machine}`,
      ...inState('invalid'),
      detail: value,
      remark: 'the old rules still apply',
      end: 'is valid again',
    }),
  },
  'rule-unmatched': {
    class: 'monitoring',
    phrases: ['matches nothing', 'match nothing'],
    meaning:
      'A rule matches no series on any node that has the rule. The series of a service or a site that has run before still count.',
    advice: 'Compare the metric and `where` of the rule with the output of `starling rules`.',
  },
  'more-conditions': {
    isOverflow: true,
    class: 'machine',
    phrases: ['has more conditions than it can list', 'have more conditions than they can list'],
    meaning: 'A node has more conditions than its record holds. This finding counts the remaining conditions.',
    advice: '`starling rules --from <node> --all` lists every condition.',
    says: ({ machine, value, rules }) => ({
      subject: machine,
      present: 'has more problems than it can list',
      past: 'had more problems than it could list',
      figures: `${value} more`,
      detail: `the rules of the unlisted problems are ${rules}`,
      end: 'lists all its problems again',
    }),
  },
};
